package org.pdtoolkit.api;

import static org.pdtoolkit.api.Route.V1;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pdtoolkit.schedule.rule.LabelRule;
import org.pdtoolkit.schedule.rule.Rule;
import org.pdtoolkit.schedule.rule.RuleGroup;
import org.pdtoolkit.schedule.rule.RuleInput;

/** Placement rules and their groups, and region label rules. */
public final class RuleApi {
    public static final Route<List<PlacementRule>> RULES =
            Route.of("GET", V1 + "config/rules").listing(PlacementRule.class);
    public static final Route<Object> SET_RULES =
            Route.of("POST", V1 + "config/rules").taking(RuleEdit[].class);
    public static final Route<Object> BATCH =
            Route.of("POST", V1 + "config/rules/batch").taking(RuleEdit[].class);
    public static final Route<List<PlacementRule>> RULES_OF_GROUP =
            Route.of("GET", V1 + "config/rules/group/{group}").listing(PlacementRule.class);
    public static final Route<List<PlacementRule>> RULES_OF_REGION =
            Route.of("GET", V1 + "config/rules/region/{region}").listing(PlacementRule.class);
    public static final Route<Object> FIT =
            Route.of("GET", V1 + "config/rules/region/{region}/detail");
    public static final Route<List<PlacementRule>> RULES_OF_KEY =
            Route.of("GET", V1 + "config/rules/key/{key}").listing(PlacementRule.class);
    public static final Route<PlacementRule> RULE =
            Route.of("GET", V1 + "config/rule/{group}/{id}").returning(PlacementRule.class);
    public static final Route<Object> SET_RULE =
            Route.of("POST", V1 + "config/rule").taking(RuleEdit.class);
    public static final Route<Object> DELETE_RULE =
            Route.of("DELETE", V1 + "config/rule/{group}/{id}");
    public static final Route<List<Group>> GROUPS =
            Route.of("GET", V1 + "config/rule_groups").listing(Group.class);
    public static final Route<Group> GROUP =
            Route.of("GET", V1 + "config/rule_group/{id}").returning(Group.class);
    public static final Route<Object> SET_GROUP =
            Route.of("POST", V1 + "config/rule_group").taking(Group.class);
    public static final Route<Object> DELETE_GROUP =
            Route.of("DELETE", V1 + "config/rule_group/{id}");
    public static final Route<List<Bundle>> BUNDLES =
            Route.of("GET", V1 + "config/placement-rule").listing(Bundle.class);
    public static final Route<Object> SET_BUNDLES =
            Route.of("POST", V1 + "config/placement-rule").taking(BundleEdit[].class);
    public static final Route<Bundle> BUNDLE =
            Route.of("GET", V1 + "config/placement-rule/{group}").returning(Bundle.class);
    public static final Route<Object> SET_BUNDLE =
            Route.of("POST", V1 + "config/placement-rule/{group}").taking(BundleEdit.class);
    public static final Route<Object> DELETE_BUNDLE =
            Route.of("DELETE", V1 + "config/placement-rule/{group}");
    public static final Route<List<RegionLabelRule>> LABEL_RULES =
            Route.of("GET", V1 + "config/region-label/rules").listing(RegionLabelRule.class);
    public static final Route<Object> PATCH_LABEL_RULES =
            Route.of("PATCH", V1 + "config/region-label/rules");
    public static final Route<List<RegionLabelRule>> LABEL_RULES_BY_ID =
            Route.of("GET", V1 + "config/region-label/rules/ids")
                    .listing(RegionLabelRule.class)
                    .taking(String[].class);
    public static final Route<RegionLabelRule> LABEL_RULE =
            Route.of("GET", V1 + "config/region-label/rule/{%id}").returning(RegionLabelRule.class);
    public static final Route<Object> SET_LABEL_RULE =
            Route.of("POST", V1 + "config/region-label/rule").taking(RegionLabelRule.class);
    public static final Route<Object> DELETE_LABEL_RULE =
            Route.of("DELETE", V1 + "config/region-label/rule/{%id}");
    public static final Route<Object> REGION_LABELS = Route.of("GET", V1 + "region/id/{id}/labels");
    public static final Route<Object> REGION_LABEL =
            Route.of("GET", V1 + "region/id/{id}/label/{key}");

    private RuleApi() {}

    /** A placement rule, with its keys in hex. PD stores a rule in this form. */
    public record PlacementRule(
            String groupId,
            String id,
            @Omitted long index,
            @Omitted boolean override,
            String startKey,
            String endKey,
            String role,
            @Added boolean isWitness,
            long count,
            @Omitted List<Constraint> labelConstraints,
            @Omitted List<String> locationLabels,
            @Omitted String isolationLevel,
            @Omitted long version,
            @Omitted long createTimestamp) {
        public static PlacementRule of(Rule rule) {
            return new PlacementRule(
                    rule.groupId(),
                    rule.id(),
                    rule.index(),
                    rule.override(),
                    rule.span().start().toHex(),
                    rule.span().end().toHex(),
                    rule.role().text(),
                    rule.witness(),
                    rule.count(),
                    rule.constraints().stream()
                            .map(one -> new Constraint(one.key(), one.op().text(), one.values()))
                            .toList(),
                    rule.locationLabels(),
                    rule.isolationLevel(),
                    rule.version(),
                    rule.createdSeconds());
        }

        /** Returns what the rule demands, without its name, its metadata and its default values. */
        public RuleEdit content() {
            return new RuleEdit(
                    "",
                    "",
                    index,
                    override,
                    startKey.toLowerCase(Locale.ROOT),
                    endKey.toLowerCase(Locale.ROOT),
                    role,
                    isWitness,
                    count == 0 ? null : count,
                    labelConstraints,
                    locationLabels.isEmpty() ? null : locationLabels,
                    isolationLevel.isEmpty() ? null : isolationLevel,
                    0,
                    0,
                    "",
                    false);
        }

        /** Returns the rule in the scheduler's type, without its version and time of creation. */
        public RuleInput input() {
            return new RuleInput(
                    groupId,
                    id,
                    index,
                    override,
                    startKey,
                    endKey,
                    role,
                    isWitness,
                    count,
                    labelConstraints.stream()
                            .map(one -> new RuleInput.Constraint(one.key, one.op, one.values))
                            .toList(),
                    locationLabels,
                    isolationLevel,
                    0,
                    0);
        }
    }

    /** A condition on the labels of the stores that may hold a rule's peers. */
    public record Constraint(
            @Omitted String key, @Omitted String op, @Omitted List<String> values) {}

    /** A rule group. PD stores a group in this form. */
    public record Group(@Added String id, @Omitted long index, @Omitted boolean override) {
        public static Group of(RuleGroup group) {
            return new Group(group.id(), group.index(), group.override());
        }
    }

    /** A rule group with its rules. */
    public record Bundle(
            String groupId, long groupIndex, boolean groupOverride, List<PlacementRule> rules) {}

    /** The labels of the regions in some key ranges. PD stores a rule in this form. */
    public record RegionLabelRule(
            String id, long index, List<RegionLabel> labels, String ruleType, List<Range> data) {
        public static RegionLabelRule of(LabelRule rule) {
            return new RegionLabelRule(
                    rule.id(),
                    rule.index(),
                    rule.labels().stream()
                            .map(one ->
                                    new RegionLabel(
                                            one.key(),
                                            one.value(),
                                            one.ttl(),
                                            one.ttl().isEmpty() ? "" : one.startAt()))
                            .toList(),
                    "key-range",
                    rule.spans().stream()
                            .map(span -> new Range(span.start().toHex(), span.end().toHex()))
                            .toList());
        }
    }

    /** A label that lasts for its TTL from {@code startAt}, or forever if it has none. */
    public record RegionLabel(
            String key, String value, @Omitted String ttl, @Omitted String startAt) {}

    /** A key range in hex. */
    public record Range(String startKey, String endKey) {}

    /**
     * A rule in a request or in a user's file, where any field may be left out.
     *
     * @param action {@code add} or {@code del}, in a {@link #BATCH}
     */
    public record RuleEdit(
            @Omitted String groupId,
            @Omitted String id,
            @Omitted long index,
            @Omitted boolean override,
            @Omitted String startKey,
            @Omitted String endKey,
            @Omitted String role,
            @Omitted boolean isWitness,
            @Nullable Long count,
            @Omitted List<Constraint> labelConstraints,
            @Nullable List<String> locationLabels,
            @Nullable String isolationLevel,
            @Omitted long version,
            @Omitted long createTimestamp,
            @Omitted String action,
            @Omitted boolean deleteByIdPrefix) {
        /** Returns the rule with these values for the fields that it leaves out. */
        public RuleEdit withDefaults(long replicas, List<String> labels, String isolation) {
            return new RuleEdit(
                    groupId,
                    id,
                    index,
                    override,
                    startKey,
                    endKey,
                    role,
                    isWitness,
                    count == null ? replicas : count,
                    labelConstraints,
                    locationLabels == null ? labels : locationLabels,
                    isolationLevel == null ? isolation : isolationLevel,
                    version,
                    createTimestamp,
                    action,
                    deleteByIdPrefix);
        }

        /** Returns the rule, with PD's defaults. {@code group} applies if it names none. */
        public PlacementRule rule(String group) {
            return new PlacementRule(
                    groupId.isEmpty() ? group : groupId,
                    id,
                    index,
                    override,
                    startKey,
                    endKey,
                    role,
                    isWitness,
                    count == null ? 0 : count,
                    labelConstraints,
                    locationLabels == null ? List.of() : locationLabels,
                    isolationLevel == null ? "" : isolationLevel,
                    version,
                    createTimestamp);
        }
    }

    /** A bundle in a request or in a user's file. */
    public record BundleEdit(
            @Omitted String groupId,
            @Omitted long groupIndex,
            @Omitted boolean groupOverride,
            @Omitted List<RuleEdit> rules) {
        /** Returns the bundle, with PD's defaults. */
        public Bundle bundle() {
            return new Bundle(
                    groupId,
                    groupIndex,
                    groupOverride,
                    rules.stream().map(rule -> rule.rule(groupId)).toList());
        }
    }

    /** Streams a response of {@link #BUNDLES}: the wanted groups, with their rules. */
    public static void forEachBundle(
            InputStream body, Predicate<String> wanted, Consumer<Bundle> action)
            throws IOException {
        ApiJson.streamList(
                body,
                in -> {
                    List<PlacementRule> rules = new ArrayList<>();
                    Bundle head =
                            ApiJson.stream(
                                    Bundle.class,
                                    "rules",
                                    in,
                                    one -> {
                                        PlacementRule rule = ApiJson.read(PlacementRule.class, one);
                                        return !wanted.test(rule.groupId) || rules.add(rule);
                                    });
                    if (wanted.test(head.groupId)) {
                        action.accept(
                                new Bundle(
                                        head.groupId, head.groupIndex, head.groupOverride, rules));
                    }
                    return true;
                });
    }
}
