package org.pdtoolkit.wire;

import org.pdtoolkit.wire.pdpb.ErrorType;

/**
 * Catalogue of errors about the replicated settings. See {@link ErrorCatalogue} for the
 * conventions.
 */
public enum ConfigErrors implements ErrorRow {
    VALUE("PD-1801", refused(400), "%s", Hints.SHOW),
    VALUE_BROKEN("PD-1802", refused(500), "%s", Hints.SHOW),
    ITEM_UNKNOWN("PD-1803", refused(400), "config item %s not found", Hints.SHOW),
    PREFIX_UNKNOWN(
            "PD-1804",
            refused(400),
            "config prefix %s not found",
            "only replicated settings can be changed at run time; set the others with"
                    + " flags or in the configuration file"),
    DEPRECATED(
            "PD-1805",
            refused(500),
            "%s has already been deprecated",
            "use the replacement setting: enable-* instead of disable-*, or store-limit"
                    + " instead of store-balance-rate"),
    NOT_WHILE_RUNNING(
            "PD-1806",
            refused(400),
            "cannot update config item %s dynamically",
            "change it in the configuration file and restart the node"),
    TEMPORARY_UNSUPPORTED(
            "PD-1807",
            refused(400),
            "unsupported ttl config %s",
            "only some scheduling settings support a TTL; give the name with the prefix"
                    + " 'schedule.'"),
    TEMPORARY_LIVES(
            "PD-1808",
            refused(400),
            "need to clean up TTL first for %s",
            "wait until the temporary value expires, or delete it with"
                    + " 'pdctl config delete temporary'"),
    OUT_OF_RANGE(
            "PD-1809", refused(400), "%s cannot be %s: it must be %s", "choose an allowed value"),
    TOO_LARGE(
            "PD-1810",
            refused(400),
            "the stored configuration would take %s bytes, but the limit is %s",
            "remove entries from the settings that are lists or maps"),

    // Errors about scheduling settings.
    RANGE("PD-1811", refused(500), "%s should between %s and %s", Hints.RANGE),
    WORKERS("PD-1812", refused(500), "%s should be between %s and %s", Hints.RANGE),
    NEGATIVE("PD-1813", refused(500), "%s should be non-negative", Hints.RANGE),
    LIMIT("PD-1814", refused(500), "%s should be finite and non-negative", Hints.RANGE),
    UNSET("PD-1815", refused(500), "%s is not set", Hints.RANGE),
    SPACE_RATIOS(
            "PD-1816",
            refused(500),
            "low-space-ratio should be larger than high-space-ratio",
            "both are ratios of used disk space: raise low-space-ratio or lower high-space-ratio"),
    CHOICE(
            "PD-1817",
            refused(500),
            "%s %s is invalid",
            "leader-schedule-policy is count or size; key-type is table, raw or txn"),

    // Errors about replication settings.
    LABEL_FORMAT(
            "PD-1821",
            refused(500),
            "%s does not match format \"%s\"",
            "use letters, digits and - _ . /, and start and end a key with a letter" + " or digit"),
    ISOLATION_LEVEL(
            "PD-1822",
            refused(500),
            "isolation-level must be one of location-labels or empty",
            "add the label to location-labels first"),
    RULES_FOR_TIFLASH(
            "PD-1823",
            refused(500),
            "cannot disable placement rules with TiFlash nodes",
            "remove the TiFlash stores first"),
    RULES_DECIDE(
            "PD-1824",
            refused(500),
            "cannot update MaxReplicas, LocationLabels or IsolationLevel when placement rules"
                    + " feature is enabled and not only default rule exists, please update rule"
                    + " instead",
            Hints.RULE),
    RULE_DIFFERS(
            "PD-1825",
            refused(500),
            "cannot to update replication config, the default rules do not consistent with"
                    + " replication config, please update rule instead",
            Hints.RULE),
    REPLICATION_MODE(
            "PD-1826",
            refused(500),
            "invalid replication mode: %s",
            "the modes are majority and dr-auto-sync"),

    // Errors about server settings.
    FLOW_ROUNDING(
            "PD-1831",
            refused(500).named("server:ErrConfiguration"),
            "flow round by digit cannot be negative number",
            Hints.RANGE),
    DASHBOARD(
            "PD-1832",
            refused(500),
            "dashboard address %s is not the client url of any member",
            "use auto, none, or a client URL from 'pdctl member'"),
    ONLY_LOG_LEVEL(
            "PD-1833",
            refused(400),
            "only support changing log level",
            "set log.level; the other log settings need a restart"),
    LOG_LEVEL(
            "PD-1834",
            refused(400),
            "log level %s is illegal",
            "the levels are debug, info, warn, error and fatal"),
    ILLEGAL("PD-1835", refused(400), "input value %s is illegal", Hints.SHOW),
    SPLIT_WAIT(
            "PD-1836",
            refused(500),
            "[keyspace] check-region-split-interval should be less than"
                    + " wait-region-split-timeout",
            Hints.RANGE),
    VERSION(
            "PD-1837",
            refused(500).named("semver:ErrSemverNewVersion"),
            "%1$s: %1$s",
            "use a semantic version, such as 8.5.0"),
    VERSION_MISSING(
            "PD-1838",
            refused(400),
            "not set cluster-version",
            "send the field cluster-version, with a version such as 8.5.0"),
    LABEL_ACTION("PD-1839", refused(500), "unknown action %s", "the actions are set and delete"),
    CONTROLLER_UNKNOWN(
            "PD-1840",
            refused(400),
            "controller config item %s not found",
            "'pdctl resource-manager config controller show' shows the controller's" + " settings"),
    CONTROLLER_PART(
            "PD-1841",
            refused(400),
            "can't update controller child item %s, only top-level items are allowed",
            "set a nested item with 'pdctl resource-manager config controller set'"),
    CONTROLLER_FAILED(
            "PD-1842", refused(400), "failed to update controller config: %s", Hints.SHOW),
    PREFIX_ALONE("PD-1843", refused(400), "cannot update config prefix %s", Hints.SHOW),
    URL_FORM("PD-1844", refused(500), "parse \"%s\": %s", Hints.URL),
    URL_SCHEME("PD-1845", refused(500), "%s has no scheme", Hints.URL);

    private final ErrorDefinition definition;

    ConfigErrors(String code, ErrorForm form, String pattern, String hint) {
        definition = new ErrorDefinition(code, form, pattern, hint);
    }

    private static ErrorForm refused(int http) {
        return ErrorForm.header(ErrorType.UNKNOWN, http);
    }

    @Override
    public ErrorDefinition definition() {
        return definition;
    }

    private static final class Hints {
        static final String URL = "include a scheme and a host, such as http://10.0.0.1:2379";
        static final String SHOW =
                "'pdctl config show all' shows the settings with their current values";
        static final String RANGE = "pd-node.conf(5) gives the range of each setting";
        static final String RULE =
                "update the placement rules instead, with 'pdctl config placement-rules'";
    }
}
