package org.pdtoolkit.tools.snapshot;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SavedSettings;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.StoreLimitConfig;
import org.pdtoolkit.cluster.settings.ConfigView;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.machine.StoredMeta;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.rule.RuleOwner;
import org.pdtoolkit.schedule.rule.RuleSet;
import org.pdtoolkit.schedule.store.Store;
import org.pdtoolkit.tools.snapshot.SnapshotFile.DigestCheck;
import org.pdtoolkit.tools.storage.ExitCode;
import org.pdtoolkit.tools.storage.OfflineCommand;
import org.pdtoolkit.tools.storage.OfflineException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Implements {@code snapshot settings} for {@code pdctl config export --snapshot}. */
@Command(
        name = "settings",
        hidden = true,
        description =
                "Prints the cluster's settings in a snapshot as JSON. 'pdctl"
                        + " config export --snapshot' runs it.",
        footer = "Example: pd-node snapshot settings backup.db")
final class SnapshotSettingsCommand extends OfflineCommand implements KvSink {
    @Parameters(
            paramLabel = "FILE",
            description = "Snapshot of pd-node or pd-server; - for standard input.")
    private Path file;

    private final RecordCheck records = new RecordCheck();
    private final List<String> problems = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        Map<Long, String> members;
        try (SnapshotFile snapshot =
                SnapshotFile.open(file, streams().in(), DigestCheck.OPTIONAL_FOR_BBOLT)) {
            if (snapshot.bbolt()) {
                EtcdSnapshotReader etcd = new EtcdSnapshotReader(snapshot);
                etcd.read(new TranslatingSink(new FromPdServer(Map.of(), problems::add), this));
                members = etcd.memberNames();
            } else {
                ContentToKv content = new ContentToKv(this);
                snapshot.read(content);
                members = content.memberNames();
            }
        }
        Bytes id = records.value(KeyPath.CLUSTER_ID);
        if (id == null || id.size() != Long.BYTES) {
            throw new OfflineException(ExitCode.USAGE, "the snapshot has no data of PD");
        }
        streams().out().println(ApiJson.write(settings(id.toLong(), members)));
        return ExitCode.OK.number();
    }

    @Override
    public void change(KeyValue change, int sub) {
        if (change.version() == 0) {
            records.remove(change.key());
        } else if (change.key().startsWith(KeyPath.PD_ROOT)) {
            records.add(change.key(), change.value());
        }
    }

    @Override
    public void end(StoredMeta meta) {
        // Leases, users and alarms are not settings.
    }

    private SavedSettings settings(long clusterId, Map<Long, String> members) {
        KeyPath keys = new KeyPath(clusterId);
        if (records.value(keys.journalCommit()) != null) {
            throw new OfflineException(
                    ExitCode.FAILED,
                    "the snapshot was saved in the middle of a large change of"
                            + " rules; use another one");
        }
        Scheduling state = records.load(keys, System.currentTimeMillis()).state();
        state.cluster()
                .failures()
                .invalidRecords()
                .forEach(record -> problems.add(record.path() + " is invalid: " + record.reason()));
        Map<String, Object> shown = new TreeMap<>();
        Map<String, Object> stored = new TreeMap<>();
        for (String name : state.schedulers().names()) {
            shown.put(name, state.schedulers().get(name).apiConfig());
            stored.put(name, state.schedulers().get(name).config());
        }
        List<Store> stores =
                state.cluster().stores().all().stream().filter(store -> !store.removed()).toList();
        return new SavedSettings(
                new MemberApi.Members(
                        new MemberApi.Header(clusterId),
                        members(keys, members),
                        null,
                        null,
                        false,
                        Map.of()),
                config(
                        new StoreLimitConfig(
                                        ConfigDocument.of(records.value(keys.of(KeyPath.CONFIG))))
                                .expanded(stores.stream().map(Store::info).toList())),
                rules(state.cluster().rules()),
                shown,
                stored,
                stores.stream()
                        .map(store ->
                                new SavedSettings.Store(
                                        Long.toUnsignedString(store.id()),
                                        store.info().address(),
                                        store.removing(),
                                        store.info().labels(),
                                        store.leaderWeight(),
                                        store.regionWeight()))
                        .toList(),
                problems);
    }

    private List<MemberApi.Member> members(KeyPath keys, Map<Long, String> names) {
        List<MemberApi.Member> members = new ArrayList<>();
        names.forEach((id, name) -> {
            Bytes value = records.value(keys.leaderPriority(id));
            int priority =
                    value != null && value.toUtf8().matches("-?\\d{1,10}")
                            ? (int) Long.parseLong(value.toUtf8())
                            : 0;
            members.add(
                    new MemberApi.Member(name, id, List.of(), List.of(), priority, "", "", "", ""));
        });
        return members;
    }

    private static Map<String, Object> config(ConfigDocument config) {
        Map<String, Object> whole = new LinkedHashMap<>();
        whole.put("name", "");
        whole.put("advertise-client-urls", "");
        whole.put("log", Map.of("level", ""));
        whole.put("schedule", ConfigView.schedule(config));
        for (String section : List.of("replication", "replication-mode", "pd-server", "keyspace")) {
            whole.put(section, ConfigView.section(config, section));
        }
        whole.put("label-property", ConfigView.labelProperties(config));
        whole.put("cluster-version", config.clusterVersion().toString());
        return whole;
    }

    private static List<RuleApi.Bundle> rules(RuleSet rules) {
        return rules.groups().stream()
                .filter(group -> RuleOwner.programOf(group.id()).isEmpty())
                .map(group ->
                        new RuleApi.Bundle(
                                group.id(),
                                group.index(),
                                group.override(),
                                rules.ofGroup(group.id()).stream()
                                        .map(RuleApi.PlacementRule::of)
                                        .toList()))
                .toList();
    }
}
