package org.pdtoolkit.server.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.ConfigDocument;
import org.pdtoolkit.cluster.record.ReplicationRows;
import org.pdtoolkit.cluster.settings.ControllerSettings;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.placement.election.LeaderService;
import org.pdtoolkit.placement.election.LeaderTerm;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Initializes the settings of a new cluster from the configuration file, before the leader serves
 * requests.
 *
 * <p>As in PD, each new leader applies its own file until the cluster is bootstrapped or a setting
 * is changed through the API; after that the stored values take precedence. The resource group
 * controller's settings are written only once, by the first leader.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class SettingsSeed implements LeaderService {
    private static final Logger LOG = LogManager.getLogger(SettingsSeed.class);

    /**
     * The key of a marker that is written in the same transaction as the initial settings. If the
     * marker and the settings have the same mod revision, the settings have not been changed since.
     */
    private static final String SEEDED = KeyPath.CONFIG_SEEDED;

    private static final long RETRY_MILLIS = 500;

    private final ReplicatedKv kv;
    private final Function<String, Bytes> keys;
    private final FileSettings file;

    private volatile ConfigDocument initial = ConfigDocument.EMPTY;

    /**
     * The stored key-value pairs that determine whether to initialize the settings: the cluster
     * metadata, the settings, the {@link #SEEDED} marker and the resource group controller's
     * settings. Each is null if its key does not exist.
     */
    private record Stored(KeyValue cluster, KeyValue config, KeyValue seeded, KeyValue controller) {
        boolean isNew() {
            return cluster == null
                    && (config == null
                            || (seeded != null && seeded.modRevision() == config.modRevision()));
        }

        ConfigDocument document() {
            return ConfigDocument.of(config == null ? null : config.value());
        }

        ConfigDocument withController() {
            String section = ControllerSettings.SECTION;
            return document()
                    .withSection(section, ControllerSettings.document(controller).section(section));
        }
    }

    /**
     * Creates the service.
     *
     * @param keys maps a path to its key below {@code /pd/<cluster id>/}
     */
    public SettingsSeed(ReplicatedKv kv, Function<String, Bytes> keys, FileSettings file) {
        this.kv = kv;
        this.keys = keys;
        this.file = file;
    }

    /** Returns the {@code max-replicas} value to use when this leader bootstraps the cluster. */
    public int maxReplicas() {
        return initial.get(ReplicationRows.MAX_REPLICAS).intValue();
    }

    @Override
    public String name() {
        return "initial settings";
    }

    @Override
    public void startTerm(LeaderTerm term, Consumer<String> done) {
        var unused =
                seed(new LeaderWriter(kv, term))
                        .whenComplete((written, failure) ->
                                done.accept(
                                        failure == null
                                                ? null
                                                : KvException.unwrapped(failure).toString()));
    }

    @Override
    public void endTerm() {
        // Nothing to do: this service keeps no state that must be released on losing the
        // leadership.
    }

    /** Writes the initial settings. */
    CompletableFuture<Void> seed(LeaderWriter writer) {
        // This member has applied the writes of earlier leaders, so a local read suffices.
        return read(true).thenCompose(stored -> write(writer, writes(stored)));
    }

    private List<Op> writes(Stored stored) {
        List<Op> writes = new ArrayList<>();
        if (stored.controller() == null) {
            // Use the defaults instead of the file if the cluster is already bootstrapped.
            ConfigDocument source =
                    stored.cluster() == null ? file.document() : ConfigDocument.EMPTY;
            writes.add(Op.Put.of(ControllerSettings.KEY, ControllerSettings.encode(source)));
        } else {
            ControllerSettings.document(stored.controller())
                    .problems()
                    .forEach(problem -> LOG.warn("invalid setting: {}", problem));
        }
        if (stored.cluster() != null) {
            return writes;
        }
        initial =
                stored.isNew()
                        ? file.document().withSection(ControllerSettings.SECTION, null)
                        : stored.document();
        Bytes record = initial.encode();
        if (!record.equals(stored.document().encode())) {
            LOG.info("initial settings from the configuration file: {}", record.toUtf8());
            writes.add(Op.Put.of(keys.apply(KeyPath.CONFIG), record));
            writes.add(Op.Put.of(keys.apply(SEEDED), Bytes.utf8("true")));
        }
        return writes;
    }

    private static CompletableFuture<Void> write(LeaderWriter writer, List<Op> writes) {
        if (writes.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return writer.commit(List.of(), writes).thenApply(done -> null);
    }

    /**
     * Logs each setting whose value in the configuration file differs from the stored value.
     * Retries until the stored settings are readable and final, which means that a new leader can
     * no longer overwrite them from its own file. Works on any member.
     *
     * @param clusterKnown whether the cluster id, which is part of the keys, is known
     */
    public void logDifferences(BooleanSupplier clusterKnown, ScheduledExecutorService timer) {
        if (file.isEmpty()) {
            return;
        }
        CompletableFuture<Optional<List<String>>> found =
                clusterKnown.getAsBoolean()
                        ? differences().exceptionally(noQuorum -> Optional.empty())
                        : CompletableFuture.completedFuture(Optional.empty());
        Runnable retry = () -> logDifferences(clusterKnown, timer);
        var unused =
                found.thenAccept(lines -> {
                    if (lines.isPresent()) {
                        lines.get().forEach(SettingsSeed::logDifference);
                    } else {
                        var unusedRetry =
                                timer.schedule(retry, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    }
                });
    }

    private static void logDifference(String difference) {
        LOG.warn(
                "configuration: {}; the cluster's value takes precedence (change it with"
                        + " 'pdctl config set')",
                difference);
    }

    /**
     * Returns the differences between this member's file and the stored settings, or empty while a
     * leader may still overwrite the stored settings with its own file.
     */
    CompletableFuture<Optional<List<String>>> differences() {
        return read(false)
                .thenApply(stored -> {
                    List<String> found = file.differences(stored.withController());
                    return stored.isNew() && !found.isEmpty()
                            ? Optional.empty()
                            : Optional.of(found);
                });
    }

    private CompletableFuture<Stored> read(boolean local) {
        List<Op.Range> reads = new ArrayList<>();
        for (Bytes key :
                List.of(
                        keys.apply(KeyPath.CLUSTER),
                        keys.apply(KeyPath.CONFIG),
                        keys.apply(SEEDED),
                        ControllerSettings.KEY)) {
            reads.add(local ? Op.Range.of(key).asSerializable() : Op.Range.of(key));
        }
        return kv.ranges(reads)
                .thenApply(found ->
                        new Stored(pair(found, 0), pair(found, 1), pair(found, 2), pair(found, 3)));
    }

    private static KeyValue pair(OpResult.Txn found, int index) {
        return ((OpResult.Range) found.responses().get(index)).first();
    }
}
