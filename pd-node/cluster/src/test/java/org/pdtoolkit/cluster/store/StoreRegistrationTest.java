package org.pdtoolkit.cluster.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.cluster.operator.Explanations;
import org.pdtoolkit.cluster.operator.Finding;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ConfigRecords;
import org.pdtoolkit.cluster.record.ReplicationRows;
import org.pdtoolkit.cluster.record.ScheduleRows;
import org.pdtoolkit.cluster.record.StoreVersion;
import org.pdtoolkit.cluster.support.ScriptedScheduling;
import org.pdtoolkit.placement.Records;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.store.NodeState;
import org.pdtoolkit.schedule.store.RefusedStores;
import org.pdtoolkit.schedule.store.StoreLimits;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.metapb.Store;
import org.pdtoolkit.wire.metapb.StoreLabel;

class StoreRegistrationTest {
    private final ScriptedScheduling cluster =
            new ScriptedScheduling(new ConfigRecords(), new StoreRecords());
    private final StoreDirectory stores = new StoreDirectory(cluster);
    private final StoreRegistration registration = new StoreRegistration(cluster, stores);

    private static Store.Builder store(long id, String version, String... labels) {
        Store.Builder store =
                Store.newBuilder().setId(id).setAddress("host" + id + ":1").setVersion(version);
        for (String label : labels) {
            String[] parts = label.split("=", 2);
            store.addLabels(StoreLabel.newBuilder().setKey(parts[0]).setValue(parts[1]));
        }
        return store;
    }

    private void put(Store.Builder store) {
        registration.register(store.build()).join();
    }

    private String refusal(Store.Builder store) {
        var thrown = assertThrows(CompletionException.class, () -> put(store));
        return ((ApiException) thrown.getCause()).getMessage();
    }

    private String clusterVersion() {
        return cluster.scheduling.cluster().settings().text(Setting.CLUSTER_VERSION);
    }

    @Test
    void theClusterHasTheVersionOfItsOldestStore() {
        put(store(1, "8.5.1"));
        assertEquals("8.5.1", clusterVersion());
        put(store(2, "8.5.0"));
        assertEquals("8.5.0", clusterVersion());
        put(store(2, "v9.0.0"));
        assertEquals("8.5.1", clusterVersion());
        assertEquals(
                "version should compatible with version  8.5.1, got 8.4.9",
                refusal(store(3, "8.4.9")));
        assertNull(stores.get(3), "a refused store leaves nothing behind");
    }

    @Test
    void everyStoreGetsItsLimitsOnceAndTiFlashHigherOnes() {
        put(store(1, "8.5.0"));
        put(store(2, "8.5.0", "engine=tiflash"));
        StoreLimits limits = cluster.scheduling.cluster().limits();
        assertEquals(15, limits.rate(1, StoreLimits.Change.ADD_PEER));
        assertEquals(30, limits.rate(2, StoreLimits.Change.REMOVE_PEER));
    }

    @Test
    void aKnownStoreKeepsItsStateItsLabelsAndWhatOnlyNewerVersionsKnow() {
        UnknownFieldSet newer =
                UnknownFieldSet.newBuilder()
                        .addField(
                                99,
                                UnknownFieldSet.Field.newBuilder()
                                        .addLengthDelimited(ByteString.copyFromUtf8("later"))
                                        .build())
                        .build();
        put(store(1, "8.5.0", "zone=z1", "host=h1").setUnknownFields(newer));
        cluster.with(
                KeyPath.storePath(1),
                org.pdtoolkit.bytes.Bytes.wrap(
                        stores.get(1).toBuilder().setNodeStateValue(1).build().toByteArray()));
        put(store(1, "8.5.0", "Zone=z2", "host=", "disk=ssd").setAddress("new:1"));
        Store kept = stores.get(1);
        assertEquals("new:1", kept.getAddress());
        assertEquals(store(1, "", "zone=z2", "disk=ssd").getLabelsList(), kept.getLabelsList());
        assertEquals(newer, kept.getUnknownFields());
        assertEquals(
                NodeState.SERVING, cluster.scheduling.cluster().stores().get(1).info().state());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    VERSION | ERROR
                    abc     | abc is not in dotted-tri format
                    1.2     | 1.2 is not in dotted-tri format
                    1.x.3   | strconv.ParseInt: parsing "x": invalid syntax
                    1.2.3-_ | failed to validate pre-release: _ is not a valid semver identifier
                    """)
    void anInvalidVersionGetsGosMessage(String version, String error) {
        String text = refusal(store(1, version));
        assertTrue(text.endsWith("[PD:semver:ErrSemverNewVersion]" + error + ": " + error), text);
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    LOWER        | HIGHER
                    1.9.9        | 1.10.0
                    5.0.0-alpha  | 5.0.0
                    5.0.0-rc.2   | 5.0.0-rc.10
                    5.0.0-1      | 5.0.0-alpha
                    5.0.0-alpha  | 5.0.0-alpha.1
                    """)
    void versionsAreOrderedAsInGo(String lower, String higher) {
        assertTrue(StoreVersion.parse(lower).compareTo(StoreVersion.parse(higher)) < 0);
        assertTrue(StoreVersion.parse(higher).compareTo(StoreVersion.parse(lower)) > 0);
    }

    @Test
    void strictLabelsMustMatchLocationLabels() {
        ConfigDocument strict =
                ConfigDocument.of(Records.NONE)
                        .with(ReplicationRows.STRICTLY_MATCH_LABEL, true)
                        .with(ReplicationRows.LOCATION_LABELS, java.util.List.of("zone", "host"));
        cluster.with(KeyPath.CONFIG, strict.encode());
        assertEquals(
                "label configuration is incorrect, need to specify the key: host ",
                refusal(store(1, "8.5.0", "zone=z1")));
        assertEquals(
                "key matching the label was not found in the PD, store label key: disk ",
                refusal(store(1, "8.5.0", "zone=z1", "host=h1", "disk=ssd")));
        put(store(1, "8.5.0", "zone=z1", "host=h1", "engine=tiflash"));
    }

    private List<String> refused() {
        return cluster.scheduling.refusedStores().list().stream()
                .map(RefusedStores.Entry::refusal)
                .map(refusal -> refusal.store() + ": " + refusal.cause().text())
                .toList();
    }

    @Test
    void aRefusalIsListedAndExplainedUntilTheStoreRegisters() {
        put(store(1, "8.5.0"));
        put(store(2, "8.5.0"));
        refusal(store(1, "8.5.0").setAddress("host2:1"));
        refusal(store(3, "7.5.0"));
        refusal(store(4, "8.5.0").setPeerAddress("host2:1"));
        registration.onOtherCluster(2, "10.0.0.9", 7, 8);

        assertEquals(
                List.of(
                        "store 1 at host2:1: address",
                        "store 2 of another cluster at 10.0.0.9: cluster",
                        "store 3 at host3:1: version",
                        "store 4 at host4:1: address"),
                refused());
        Explanations explanations = new Explanations(cluster);
        Finding address = explanations.ofStore(1).join().get(0);
        assertTrue(address.blocking() && address.nextStep().contains("registered address host1:1"));
        assertEquals(Finding.Cause.STORE_REFUSED, explanations.ofStore(3).join().get(0).cause());
        assertTrue(
                explanations.ofStore(2).join().stream()
                        .noneMatch(found -> found.cause() == Finding.Cause.STORE_REFUSED));

        put(store(1, "8.5.0"));
        put(store(3, "8.5.0"));
        assertEquals(2, refused().size());
    }

    @Test
    void onlyAClusterOfMastersVersionRefusesAnUnknownEngine() {
        put(store(1, "8.5.7"));
        put(store(1, "9.0.0", "engine=other"));

        assertTrue(refusal(store(2, "9.0.0", "engine=other")).startsWith("invalid store engine"));
        assertEquals(List.of("store 2 at host2:1: labels"), refused());
    }

    @ParameterizedTest
    @CsvSource({"8.5.6, 4", "8.5.7, 0", "8.5.12, 0", "9.0.0, 4"})
    void splitScatterFollowsTheClusterVersionUnlessItIsSet(String version, long expected) {
        put(store(1, version));
        ConfigDocument config = ConfigDocument.of(cluster.records());

        assertEquals(expected, config.get(ScheduleRows.SPLIT_SCATTER_SCHEDULE_LIMIT));
        assertEquals(
                expected,
                cluster.scheduling
                        .cluster()
                        .settings()
                        .count(Setting.SPLIT_SCATTER_SCHEDULE_LIMIT));
        assertEquals(
                4,
                config.with(ScheduleRows.SPLIT_SCATTER_SCHEDULE_LIMIT, 4L)
                        .settings()
                        .count(Setting.SPLIT_SCATTER_SCHEDULE_LIMIT));
    }
}
