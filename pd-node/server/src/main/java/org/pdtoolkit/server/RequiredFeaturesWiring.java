package org.pdtoolkit.server;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.gc.GcHold;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.StoreSnapshot;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.member.start.RequiredFeature;
import org.pdtoolkit.placement.Recovery;
import org.pdtoolkit.placement.keys.KeyPath;

/** Keeps the {@link RequiredFeature}s of the data directory in line with this member's data. */
final class RequiredFeaturesWiring implements Wiring {
    private static final Logger LOG = LogManager.getLogger(RequiredFeaturesWiring.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A hold may last for long, and checking for its end reads every keyspace. */
    private static final int INTERVALS_PER_HOLD_CHECK = 10;

    private final NodeContext node;
    private final StoreSnapshot store;

    /** The revision of the recovery whose hold was last checked, and the result. */
    private long checkedRevision;

    private boolean held;
    private long intervals;

    /** The value in the data directory; null until it has been written. */
    private Boolean written;

    private boolean failing;

    /** Marks the directory at once, so that it is marked before a forced member serves. */
    RequiredFeaturesWiring(NodeContext node) {
        this.node = node;
        store =
                new StoreSnapshot(
                        range ->
                                CompletableFuture.completedFuture(
                                        node.runtime().machine().range(range)),
                        0);
        update();
    }

    @Override
    public void start() {
        node.threads().every(INTERVAL, this::update);
    }

    private void update() {
        try {
            boolean required = needsGcHold();
            if (written == null || written != required) {
                RequiredFeature.GC_HOLD.set(node.config().dataDir(), required);
                written = required;
            }
            failing = false;
        } catch (IOException | RuntimeException e) {
            LOG.log(
                    failing ? Level.DEBUG : Level.WARN,
                    "cannot update the required features of the data directory, retrying: {}",
                    e.toString());
            failing = true;
        }
    }

    private boolean needsGcHold() {
        History history = node.runtime().history();
        boolean forced = history.origin() == History.Origin.FORCED;
        KeyValue clusterId = store.get(KeyPath.CLUSTER_ID);
        if (clusterId == null || clusterId.value().size() != Long.BYTES) {
            return forced;
        }
        KeyPath keys = new KeyPath(clusterId.value().toLong());
        if (store.get(keys.of(KeyPath.RECOVERY_PENDING)) != null) {
            return true;
        }
        KeyValue recovered = store.get(keys.of(KeyPath.RECOVERED));
        if (recovered == null
                || (forced && Recovery.decode(recovered.value()).history() != history.id())) {
            return forced;
        }
        if (recovered.modRevision() != checkedRevision
                || (held && ++intervals % INTERVALS_PER_HOLD_CHECK == 0)) {
            held = GcHold.anyInForce(store, keys);
            checkedRevision = recovered.modRevision();
        }
        return held;
    }
}
