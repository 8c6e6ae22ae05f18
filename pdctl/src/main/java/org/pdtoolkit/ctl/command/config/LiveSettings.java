package org.pdtoolkit.ctl.command.config;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.SavedSettings;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.rule.RuleSet;

/**
 * What a settings file can name, as a cluster or its snapshot has it. Each part is read once, on
 * demand.
 */
final class LiveSettings {
    static final String GET = "get the configuration";
    static final String ADD_PEER = "add-peer-limit";
    static final String REMOVE_PEER = "remove-peer-limit";
    static final String LEADER_WEIGHT = "leader-weight";
    static final String REGION_WEIGHT = "region-weight";
    static final long KEYS_PER_MIB = 10_000;

    /** The endpoints of the sections. Unlike the whole configuration, the leader serves them. */
    private static final Map<String, Route<?>> SECTIONS =
            Map.of(
                    "schedule", ConfigApi.SCHEDULE,
                    "replication", ConfigApi.REPLICATION,
                    "replication-mode", ConfigApi.REPLICATION_MODE,
                    "pd-server", ConfigApi.PD_SERVER,
                    "label-property", ConfigApi.LABEL_PROPERTIES);

    /**
     * A store that is not Tombstone.
     *
     * @param numbers the limits and weights, by their names in the file
     */
    record Store(
            String id,
            String address,
            boolean offline,
            Map<String, String> labels,
            Map<String, Object> numbers) {}

    /** Null for a snapshot, all of whose parts are there from the start. */
    private final PdClient client;

    private final Members members;
    private final Map<String, Object> whole = new LinkedHashMap<>();
    private final ConfigApi.Config config;
    private final Map<String, Object> settings = new TreeMap<>();
    private RuleSet rules;
    private LiveSchedulers schedulers;
    private Map<String, Store> stores;

    LiveSettings(PdClient client) {
        this.client = client;
        members = client.members();
        whole.putAll(Json.fields(wholeConfig()));
        SECTIONS.forEach((section, route) -> whole.put(section, client.get(GET, route.raw())));
        config = Json.convert(ConfigApi.Config.class, whole);
        selectSettings();
    }

    LiveSettings(SavedSettings saved) {
        client = null;
        members = saved.members();
        whole.putAll(saved.config());
        config = Json.convert(ConfigApi.Config.class, whole);
        selectSettings();
        rules = ManagedRules.of(saved.rules());
        schedulers =
                new LiveSchedulers(
                        saved.schedulers().keySet(),
                        saved.schedulers()::get,
                        saved.storedSchedulers()::get,
                        config);
        setStores(saved.stores().stream());
    }

    private void selectSettings() {
        for (SettingValues.Setting one : SettingValues.flatten("", ClusterConfig.settings(whole))) {
            if (!(one.value() instanceof Map<?, ?>)
                    && !one.path().matches("(cluster-version|label-property|.*meta-service-).*")) {
                settings.put(one.path(), one.value());
            }
        }
        // PD omits this setting while it is false.
        settings.putIfAbsent(Setting.HALT_SCHEDULING.path(), "false");
        settings.put(Setting.REJECT_LEADER_LABELS.path(), rejectLeader());
        if (value(Setting.MAX_MERGE_REGION_KEYS) != null
                && value(Setting.MAX_MERGE_REGION_KEYS).equals(derivedMergeKeys())) {
            settings.put(Setting.MAX_MERGE_REGION_KEYS.path(), new JsonNumber("0"));
        }
    }

    /** Asks the leader if it is reachable: a follower of pd-server has outdated sections. */
    private Object wholeConfig() {
        Object seen = client.get(GET, ConfigApi.ALL.raw());
        String responder = Json.convert(ConfigApi.Config.class, seen).name();
        for (MemberApi.Member member : members.members()) {
            if (member.name().equals(members.leader())
                    && !member.name().equals(responder)
                    && ServerProgram.of(client) == ServerProgram.PD_SERVER) {
                try {
                    PdClient direct =
                            new PdClient(client.connection().withEndpoints(Endpoint.of(member)));
                    return direct.get(GET, ConfigApi.ALL.raw());
                } catch (CtlException e) {
                    if (e.exit() != ExitCode.CANNOT_CONNECT) {
                        throw e;
                    }
                }
            }
        }
        return seen;
    }

    private List<String> rejectLeader() {
        return config.rejectingLabels().stream()
                .map(label -> label.key() + "=" + label.value())
                .sorted()
                .toList();
    }

    /** Returns the value that PD shows for max-merge-region-keys if that is 0. */
    Object derivedMergeKeys() {
        return mergeKeysOf(value(Setting.MAX_MERGE_REGION_SIZE));
    }

    static Object mergeKeysOf(Object mergeSize) {
        return mergeSize instanceof JsonNumber size
                ? new JsonNumber(
                        new BigDecimal(size.text())
                                .multiply(BigDecimal.valueOf(KEYS_PER_MIB))
                                .toPlainString())
                : null;
    }

    String clusterId() {
        return members.clusterId();
    }

    /** Returns the leader's whole configuration, which includes what a file cannot set. */
    Object config() {
        return whole;
    }

    /** Returns the stored settings by dotted name, in the JSON types that the server uses. */
    Map<String, Object> settings() {
        return settings;
    }

    /** Returns a canonical value, or null if the server lacks the setting. */
    Object value(String path) {
        return settings.containsKey(path) ? ValueType.canonical(path, settings.get(path)) : null;
    }

    Object value(Setting setting) {
        return value(setting.path());
    }

    boolean isOn(Setting setting) {
        return Boolean.TRUE.equals(value(setting));
    }

    /** Returns the rules; see {@link ManagedRules#read}. Requires that they are enabled. */
    RuleSet rules() {
        if (rules == null) {
            rules = ManagedRules.read(client);
        }
        return rules;
    }

    LiveSchedulers schedulers() {
        if (schedulers == null) {
            schedulers = LiveSchedulers.read(client, clusterId(), config);
        }
        return schedulers;
    }

    /** Returns the stores in the order of their ids. */
    Map<String, Store> stores() {
        if (stores == null) {
            setStores(
                    StoreStatus.readListed(client).stream()
                            .map(store ->
                                    new SavedSettings.Store(
                                            store.idText(),
                                            store.address(),
                                            store.isOffline(),
                                            store.labels(),
                                            store.status().leaderWeight(),
                                            store.status().regionWeight())));
        }
        return stores;
    }

    private void setStores(Stream<SavedSettings.Store> all) {
        stores =
                new TreeMap<>(
                        Comparator.comparingInt(String::length)
                                .thenComparing(Comparator.naturalOrder()));
        all.forEach(store -> stores.put(store.id(), store(store)));
    }

    private Store store(SavedSettings.Store store) {
        String id = store.id();
        StoreApi.Limit limit = config.schedule().storeLimit().get(id);
        Map<String, Object> numbers = new LinkedHashMap<>();
        numbers.put(ADD_PEER, limit == null ? null : JsonNumber.of(limit.addPeer()));
        numbers.put(REMOVE_PEER, limit == null ? null : JsonNumber.of(limit.removePeer()));
        numbers.put(LEADER_WEIGHT, JsonNumber.of(store.leaderWeight()));
        numbers.put(REGION_WEIGHT, JsonNumber.of(store.regionWeight()));
        numbers.replaceAll((name, value) -> ValueType.NUMBER.parse(value));
        return new Store(id, store.address(), store.offline(), store.labels(), numbers);
    }

    Members members() {
        return members;
    }
}
