package org.pdtoolkit.member.loop;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import org.pdtoolkit.kv.Maintenance;
import org.pdtoolkit.kv.StoreHash;
import org.pdtoolkit.kv.machine.KvMachine;
import org.pdtoolkit.member.content.SnapshotFormat;
import org.pdtoolkit.member.content.StateChecksum;
import org.pdtoolkit.member.group.GroupState;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;

/**
 * Maintenance operations on this member's store. They read from point-in-time views of the store
 * and do not block clients.
 */
public final class NodeMaintenance implements Maintenance {
    private final OrderedStore store;
    private final KvMachine machine;
    private final GroupState state;
    private final ApplyLoop apply;
    private final boolean encrypted;

    public NodeMaintenance(
            OrderedStore store,
            KvMachine machine,
            GroupState state,
            ApplyLoop apply,
            boolean encrypted) {
        this.store = store;
        this.machine = machine;
        this.state = state;
        this.apply = apply;
        this.encrypted = encrypted;
    }

    @Override
    public Progress progress() {
        OrderedStore.Usage usage = store.usage();
        long applied = state.appliedIndex(); // read before the commit index, to never exceed it
        return new Progress(
                usage.totalBytes(),
                usage.liveBytes(),
                Math.max(state.committedIndex(), applied),
                applied,
                machine.alarms());
    }

    @Override
    public Counts counts() {
        return new Counts(
                machine.keys(),
                machine.puts(),
                machine.deletes(),
                machine.leases().count(),
                machine.leasesGranted(),
                machine.leasesRevoked(),
                machine.watches().open(),
                machine.watches().slow(),
                apply.pendingProposals(),
                apply.failedProposals(),
                apply.slowApplies(),
                machine.revision(),
                machine.compactRevision());
    }

    @Override
    public StoreHash hash(long revision) {
        return machine.hash(revision);
    }

    @Override
    public int hashAll() {
        StateChecksum checksum = new StateChecksum();
        try (OrderedStore.View view = store.view()) {
            for (Space space : SnapshotFormat.SPACES) {
                Iterator<OrderedStore.Pair> pairs = view.scan(space, null, null);
                pairs.forEachRemaining(pair -> checksum.add(space, pair));
            }
        }
        return checksum.value();
    }

    @Override
    public CompletableFuture<Void> defragment() {
        return reclaimCompacted().thenAccept(freed -> {});
    }

    /**
     * Defragments the store after the revisions of the last compaction are deleted.
     *
     * @return the total that compactions had freed when the defragmentation began
     */
    CompletableFuture<Long> reclaimCompacted() {
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        apply.awaitCompaction(deleted);
        return deleted.thenApply(done -> machine.historySize().freedBytes())
                .thenCompose(freed -> apply.reclaim().thenApply(done -> freed));
    }

    @Override
    public Image image() {
        OrderedStore.View view = store.view();
        boolean ready = false;
        try {
            Image image = new ViewImage(view, SnapshotFormat.size(view), encrypted);
            ready = true;
            return image;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            if (!ready) {
                view.close();
            }
        }
    }

    private record ViewImage(OrderedStore.View view, long bytes, boolean encrypted)
            implements Image {
        @Override
        public void writeTo(ChunkConsumer target) {
            try {
                SnapshotFormat.write(view, encrypted, new PieceStream(target));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public void close() {
            view.close();
        }
    }

    private static final class PieceStream extends OutputStream {
        private final Maintenance.ChunkConsumer target;

        PieceStream(Maintenance.ChunkConsumer target) {
            this.target = target;
        }

        @Override
        public void write(int b) {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int from, int length) {
            target.accept(bytes, from, length);
        }
    }
}
