package org.pdtoolkit.tests.sim;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.pdtoolkit.member.MemberRemovedException;
import org.pdtoolkit.member.disk.ConfStateCodec;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.raft.Message;
import org.pdtoolkit.raft.MessageType;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;

/**
 * Tracks which history each member's data really belongs to, and checks that histories never mix.
 * Follows the log entries from member to member, so it does not depend on the history ids under
 * test. Replaces {@link Invariants}, which assumes one Raft group that never loses a disk.
 */
final class Histories implements MemberObserver {
    /** The term of the entries that a bootstrap writes, and of the base of a restored log. */
    private static final long FIRST_TERM = 1;

    /** One line of log entries. Begins with its first leader, or with force-new-cluster. */
    private static final class Lineage {
        /** The backup that the history started from, or null. */
        private final Backup source;

        /** The last index that a forced history inherited; 0 for other histories. */
        private final long forcedAt;

        /** The hash of each applied entry, by index. */
        private final Map<Long, Integer> applied = new HashMap<>();

        private final boolean bootstrapped;
        private int recovery;

        /** Whether the history has changed a key. */
        private boolean established;

        Lineage(Backup source, long forcedAt, int recovery) {
            this.source = source;
            this.forcedAt = forcedAt;
            this.recovery = recovery;
            bootstrapped = source == null && forcedAt == 0;
        }
    }

    /** The content of one data directory. */
    private static final class Copy {
        private final Backup source;
        private final int recovery;
        private final Map<Long, Integer> entries = new HashMap<>();

        /** The histories of the leaders that have sent entries to this process, by term. */
        private final TreeMap<Long, Lineage> senders = new TreeMap<>();

        private Lineage lineage;

        /** Whether the copy has applied a write of its history, which it must then never leave. */
        private boolean committed;

        /** Whether a member with this data has exited because the cluster has excluded it. */
        private boolean excluded;

        /** Whether the directory was empty at its last start, while a peer with data responded. */
        private boolean warned;

        /** Whether the files were deleted, so that the data ends with the process. */
        private boolean inMemory;

        private int voters;

        Copy(Backup source, int recovery) {
            this.source = source;
            this.recovery = recovery;
        }
    }

    private final World world;
    private final List<Node> nodes;
    private final ServerInvariants invariants;
    private final Map<Node, Copy> copies = new HashMap<>();

    /** The members whose removal the operator has requested, each as its history and its id. */
    private final Set<List<Object>> removalsRequested = new HashSet<>();

    /** Tests whether a peer that the node's configuration names responds now. */
    Predicate<Node> reachesPeerWithData = node -> false;

    /** Called when a process whose files were deleted has ended. */
    Consumer<Node> onMemoryLost = node -> {};

    /** Whether the operator is breaking a rule, so that a member may refuse the step. */
    boolean isCareless;

    /** The history that stores and clients use. */
    private Lineage current;

    /** The number of restores and forced starts that the operator has begun. */
    private int recoveries;

    Histories(World world, List<Node> nodes, ServerInvariants invariants) {
        this.world = world;
        this.nodes = nodes;
        this.invariants = invariants;
    }

    private Copy copy(Node node) {
        return copies.computeIfAbsent(node, any -> new Copy(null, recoveries));
    }

    /** Returns whether the node holds data of the history that stores and clients use. */
    boolean isCurrent(Node node) {
        return copy(node).committed && copy(node).lineage == current;
    }

    /** Returns whether the node holds current, undamaged data that no recovery has replaced. */
    boolean isGoodCopy(Node node) {
        return isCurrent(node)
                && !isReplaced(node)
                && !node.isDamaged()
                && !copy(node).inMemory
                && !removalsRequested.contains(List.of(current, node.memberId()));
    }

    /**
     * Returns whether the member has noticed the loss of its files, and no member with the same
     * data and with files has a leader.
     */
    boolean isOnlyCopy(Node node) {
        return copy(node).inMemory
                && copy(node).committed
                && hasRealData(node)
                && node.runtime().consensus().storageDamage().isPresent()
                && nodes.stream()
                        .filter(other -> other.isRunning() && !copy(other).inMemory)
                        .filter(other -> haveSameData(other, node))
                        .allMatch(other -> other.runtime().consensus().leaderId() == 0);
    }

    /** Returns whether the node holds data of the cluster with the stores, however old. */
    boolean hasRealData(Node node) {
        Copy copy = copy(node);
        return (copy.source != null || copy.lineage != null) && !isAccidental(node);
    }

    /** Returns the number of the restore or forced start from which the node's data stems. */
    int recoveryOf(Node node) {
        Copy copy = copy(node);
        return copy.lineage == null ? copy.recovery : copy.lineage.recovery;
    }

    boolean haveSameData(Node one, Node other) {
        return hasRealData(one) && recoveryOf(one) == recoveryOf(other);
    }

    /** Returns whether the node belongs to a cluster that has formed beside the real one. */
    boolean isAccidental(Node node) {
        Lineage lineage = copy(node).lineage;
        return lineage != null && lineage.recovery < 0;
    }

    /** Returns whether the operator has begun a restore or a forced start since this data ran. */
    boolean isReplaced(Node node) {
        Copy copy = copy(node);
        if (copy.lineage != null && (copy.lineage.established || copy.lineage.forcedAt > 0)) {
            return !isAccidental(node) && copy.lineage.recovery < recoveries;
        }
        return copy.source != null && copy.recovery < recoveries;
    }

    /**
     * Returns whether starting the node could complete a quorum of replaced members that have never
     * met the new cluster. No member can detect that, so SAFETY.md leaves it to the operator.
     */
    boolean couldReviveOldCluster(Node node) {
        Predicate<Node> unaware = any -> isReplaced(any) && !copy(any).excluded;
        return unaware.test(node)
                && (copy(node).voters < 2
                        || nodes.stream()
                                .anyMatch(o -> o != node && o.isRunning() && unaware.test(o)));
    }

    // ---- the operator's actions ---------------------------------------------------------------

    /** Called when the operator has stopped the old members for a restore or a forced start. */
    void onRecovery() {
        recoveries++;
    }

    void onRemovalRequested(long memberId) {
        removalsRequested.add(List.of(current, memberId));
    }

    /** Called when the node's data is erased or set aside. */
    void onEmptied(Node node) {
        copies.remove(node);
    }

    void onFilesDeleted(Node node) {
        copy(node).inMemory = true;
    }

    void onRestored(Node node, Backup backup, int voters) {
        Copy copy = new Copy(backup, recoveries);
        copy.voters = voters;
        copies.put(node, copy);
    }

    /** Marks restored data as an accident: the operator has not stopped the old cluster. */
    void onRestoredBesideCluster(Node node, Backup backup) {
        Copy copy = new Copy(backup, -1);
        copy.lineage = new Lineage(backup, 0, -1);
        copy.lineage.established = true;
        copies.put(node, copy);
    }

    /** Called when the node has started with force-new-cluster, before it runs any task. */
    void onForced(Node node) {
        Copy copy = copy(node);
        copy.lineage = new Lineage(null, node.runtime().lastLogEntry().index(), recoveries);
        copy.voters = 1;
        copy.excluded = false;
    }

    // ---- the members' actions -----------------------------------------------------------------

    @Override
    public void onOpened(Node node, LogStore log) {
        Copy copy = copy(node);
        copy.senders.clear();
        if (log.lastIndex() == 0 && log.hardState().equals(HardState.EMPTY)) {
            copy.warned = reachesPeerWithData.test(node);
        }
    }

    @Override
    public boolean hasLostFiles(Node node) {
        return copy(node).inMemory;
    }

    @Override
    public void onEnd(Node node) {
        if (copy(node).inMemory) {
            onMemoryLost.accept(node);
        }
    }

    @Override
    public boolean mayExit(Node node, Throwable failure) {
        if (node.forceNewCluster && String.valueOf(failure.getMessage()).contains("not applied")) {
            world.count("force.refused");
            world.check(isCareless, () -> "a careful operator is refused: " + failure.getMessage());
            return true;
        }
        if (isGoodCopy(node)) {
            return false;
        }
        if (failure instanceof MemberRemovedException) {
            world.count(isReplaced(node) ? "old member.excluded" : "node.ended, being removed");
            copy(node).excluded = true;
            return true;
        }
        world.count("node.refused to start");
        return failure instanceof NodeStartException;
    }

    @Override
    public Consumer<Node> onSend(Node node, Message message) {
        Lineage sent = copy(node).lineage;
        boolean committed = copy(node).committed;
        boolean entries = message.type() == MessageType.APP || message.type() == MessageType.SNAP;
        return receiver -> {
            Copy copy = copy(receiver);
            world.check(
                    !committed || !copy.committed || copy.lineage == sent,
                    () -> mixed(receiver, "gets " + message.type() + " from " + node.name));
            if (entries) {
                copy.senders.put(message.term(), sent);
            }
        };
    }

    private static String mixed(Node node, String how) {
        return "members of different histories exchange messages: " + node.name + " " + how;
    }

    @Override
    public void onAppend(Node node, HardState state, long termBefore, List<LogRecord> entries) {
        if (entries.isEmpty() || state.term() <= FIRST_TERM) {
            return;
        }
        Copy copy = copy(node);
        entries.forEach(entry -> copy.entries.put(entry.index(), entry.data().hashCode()));
        boolean own =
                entries.getLast().term() == state.term() && !copy.senders.containsKey(state.term());
        if (own && copy.lineage == null) {
            copy.lineage = new Lineage(copy.source, 0, recoveries);
        } else if (!own && copy.senders.floorEntry(state.term()) != null) {
            adopt(node, copy.senders.floorEntry(state.term()).getValue());
        }
    }

    private void adopt(Node node, Lineage lineage) {
        Copy copy = copy(node);
        if (lineage != null && lineage != copy.lineage) {
            world.check(!copy.committed, () -> mixed(node, "overwrites its data"));
            world.check(
                    copy.source == null || copy.source.hasSameData(lineage.source),
                    () -> mixed(node, "appends entries for other data than its backup"));
            copy.lineage = lineage;
            if (copy.source != null && !lineage.established) {
                // An earlier restore of the same data that has written nothing equals this one.
                lineage.recovery = Math.max(lineage.recovery, copy.recovery);
            }
        }
    }

    @Override
    public void onInstall(Node node, AppliedState at) {
        Copy copy = copy(node);
        if (!copy.senders.isEmpty()) {
            adopt(node, copy.senders.lastEntry().getValue());
            copy.committed |= copy.lineage != null && copy.lineage.established;
        }
    }

    @Override
    public void onApply(Node node, long indexBefore, AppliedState at, Batch batch) {
        Copy copy = copy(node);
        Lineage lineage = copy.lineage;
        Integer hash = copy.entries.get(at.index());
        world.trace(at.index() * 31 + at.term());
        if (lineage == null || hash == null || at.index() <= lineage.forcedAt) {
            return;
        }
        world.check(
                lineage.applied.computeIfAbsent(at.index(), any -> hash).equals(hash),
                () -> mixed(node, "applies another entry than its peers at " + at.index()));
        if (batch.writes().stream().anyMatch(write -> write.space() == Space.HISTORY)) {
            copy.committed = true;
            if (!lineage.established) {
                establish(node, lineage);
            }
        }
    }

    private void establish(Node node, Lineage lineage) {
        lineage.established = true;
        if (current != null && lineage.bootstrapped) {
            world.check(
                    !copy(node).warned,
                    () -> "empty members form a cluster beside a member with data: " + node.name);
            world.count("history.bootstrapped by wiped members");
            lineage.recovery = -1;
            return;
        }
        if (current != null) {
            world.count(lineage.source == null ? "history.forced" : "history.restored");
            invariants.onNewHistory(lineage.source == null ? Map.of() : lineage.source.barriers());
        }
        current = lineage;
    }

    @Override
    public void onStored(Node node, OrderedStore store, Batch batch) {
        if (batch == null || batch.writes().stream().anyMatch(w -> w.space() == Space.META)) {
            Copy copy = copy(node);
            int voters = ConfStateCodec.decode(store.applied().confState()).voters().size();
            boolean replaying =
                    copy.lineage != null && store.applied().index() < copy.lineage.forcedAt;
            copy.voters = replaying ? 1 : voters;
        }
    }

    @Override
    public void onServed(Node node, long asked) {
        world.check(
                isAccidental(node) || (isCurrent(node) && !isReplaced(node)),
                () -> "a member of a replaced history serves: " + node.name);
    }
}
