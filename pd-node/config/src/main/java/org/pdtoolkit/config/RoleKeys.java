package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pdtoolkit.config.ConfigKey.Group;

/** The options in {@link ConfigSchema} that grant roles on the PD API. */
public final class RoleKeys {
    static final String ANYONE = "anyone";
    static final String CERTIFICATE = "cert:";
    static final String USER = "user:";

    private static final String PREFIX = "role-";
    private static final List<ConfigKey<List<String>>> LIST = new ArrayList<>();

    static final ConfigKey<List<String>> ADMIN =
            role(
                    "admin",
                    true,
                    "Callers that may use every endpoint. Granting any role turns on role checks"
                            + " on the client port. A caller is cert:NAME for the common name of a"
                            + " client certificate, user:NAME for an etcd user, or anyone.");

    static final ConfigKey<List<String>> OPERATOR =
            role(
                    "operator",
                    true,
                    "Callers that may change scheduling, settings and stores; see role-admin.");

    static final ConfigKey<List<String>> READER =
            role(
                    "reader",
                    true,
                    "Callers that may read cluster state and metrics; see role-admin.");

    static final ConfigKey<List<String>> STORE =
            role(
                    "store",
                    true,
                    "TiKV, TiFlash, TiDB and their tools, such as BR and TiCDC; see role-admin.");

    static final ConfigKey<List<String>> MEMBER =
            role(
                    "member",
                    false,
                    "The certificates of all PD members, as cert:NAME. A member may join the"
                            + " cluster and forward requests in the name of any certificate.");

    static final ConfigKey<List<String>> PROXY =
            role(
                    "proxy",
                    false,
                    "The certificates of nodes in proxy mode, as cert:NAME. A proxy may forward"
                            + " requests in the name of any certificate.");

    static final List<ConfigKey<List<String>>> ROWS = Collections.unmodifiableList(LIST);

    private RoleKeys() {}

    /** Returns the grantees of each role that has any, by role name. Empty if roles are off. */
    public static Map<String, List<String>> grants(NodeConfig config) {
        Map<String, List<String>> grants = new LinkedHashMap<>();
        for (ConfigKey<List<String>> option : ROWS) {
            List<String> grantees = config.find(option).orElse(List.of());
            if (!grantees.isEmpty()) {
                grants.put(option.name().substring(PREFIX.length()), grantees);
            }
        }
        return grants;
    }

    /** Returns the common names of the certificates that have one of these roles. */
    static Stream<String> certificates(NodeConfig config, List<ConfigKey<List<String>>> roles) {
        return roles.stream()
                .flatMap(role -> config.find(role).orElse(List.of()).stream())
                .filter(grantee -> grantee.startsWith(CERTIFICATE))
                .map(grantee -> grantee.substring(CERTIFICATE.length()))
                .distinct();
    }

    private static ConfigKey<List<String>> role(String name, boolean anyCaller, String doc) {
        ConfigType<List<String>> type =
                new ConfigType<>(
                        anyCaller ? "CALLER[,...]" : "cert:NAME[,...]",
                        "",
                        text -> grantees(text, anyCaller));
        ConfigKey<List<String>> option =
                key(PREFIX + name, type, Group.SECURITY)
                        .inFile("security.roles." + name)
                        .reloadable()
                        .doc(doc)
                        .register(registered -> {});
        LIST.add(option);
        return option;
    }

    private static List<String> grantees(String text, boolean anyCaller)
            throws ConfigValueException {
        List<String> grantees = CommaList.items(text).stream().filter(i -> !i.isEmpty()).toList();
        for (String grantee : grantees) {
            if (!grantee.matches(anyCaller ? "anyone|(cert|user):\\S.*" : "cert:\\S.*")) {
                throw new ConfigValueException(
                        "invalid caller \""
                                + grantee
                                + "\": expected cert:NAME"
                                + (anyCaller ? ", user:NAME or anyone" : ""));
            }
        }
        return grantees;
    }
}
