package org.pdtoolkit.member.start;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.Storage;

/**
 * Whether a node restarts, bootstraps a cluster or joins one, as decided from its data dir.
 *
 * @param members the members of the cluster to bootstrap or join; empty for a restart, which loads
 *     them from the storage
 */
public record StartDecision(Kind kind, ClusterIdentity identity, List<Member> members) {
    public enum Kind {
        /** The data dir already holds a member's data. The initial cluster settings are ignored. */
        RESTART,
        /** The data dir is empty, and the node bootstraps a cluster from the initial members. */
        FOUND,
        /**
         * The data dir is empty, and the node receives all data from an existing cluster's leader.
         */
        JOIN
    }

    /** Returns whether nothing was ever appended or applied in this data dir. */
    public boolean fresh() {
        return kind != Kind.RESTART;
    }

    /**
     * @throws NodeStartException with the cause and the next step
     */
    public static StartDecision of(NodeOptions options, Storage storage, ColdStart coldStart) {
        LogStore log = storage.log();
        Optional<ColdStart.Joining> repaired =
                RepairState.requireStartable(options.dataDir()).flatMap(RepairState::joining);
        boolean fresh =
                log.lastIndex() == 0
                        && log.hardState().equals(HardState.EMPTY)
                        && storage.ordered().applied().index() == 0;
        if (!fresh) {
            coldStart.notNeeded();
            return new StartDecision(Kind.RESTART, storedIdentity(options, log), List.of());
        }
        if (options.forceNewCluster()) {
            throw new NodeStartException(
                    "--force-new-cluster needs existing data, but the data dir "
                            + options.dataDir()
                            + " is empty: use the data dir of a surviving member");
        }
        ColdStart.Origin origin = repaired.isPresent() ? repaired.get() : coldStart.origin();
        StartDecision decision =
                origin instanceof ColdStart.Joining joining
                        ? join(joining)
                        : bootstrap(options, (InitialCluster) origin);
        log.metadata()
                .map(ClusterIdentity::decode)
                .filter(stored -> !stored.equals(decision.identity()))
                .ifPresent(stored -> {
                    throw foreignData(options, stored);
                });
        return decision;
    }

    private static StartDecision bootstrap(NodeOptions options, InitialCluster initialCluster) {
        List<Member> members = ClusterIdentity.membersOf(initialCluster);
        Member self =
                members.stream()
                        .filter(m -> m.name().equals(options.name()))
                        .findFirst()
                        .orElseThrow(() ->
                                new NodeStartException(
                                        "couldn't find local name \""
                                                + options.name()
                                                + "\" in the initial cluster"
                                                + " configuration, which names "
                                                + initialCluster.members().keySet()));
        long clusterId = ClusterIdentity.clusterId(members);
        return new StartDecision(Kind.FOUND, new ClusterIdentity(clusterId, self.id()), members);
    }

    private static StartDecision join(ColdStart.Joining joining) {
        ClusterIdentity identity = new ClusterIdentity(joining.clusterId(), joining.self().id());
        return new StartDecision(Kind.JOIN, identity, joining.members());
    }

    private static ClusterIdentity storedIdentity(NodeOptions options, LogStore log) {
        return log.metadata()
                .map(ClusterIdentity::decode)
                .orElseThrow(() ->
                        new NodeStartException(
                                "data dir "
                                        + options.dataDir()
                                        + " has a Raft log without a cluster id and"
                                        + " member id. "
                                        + RepairState.ADVICE));
    }

    private static NodeStartException foreignData(NodeOptions options, ClusterIdentity stored) {
        return new NodeStartException(
                "data dir "
                        + options.dataDir()
                        + " belongs to member "
                        + Long.toHexString(stored.memberId())
                        + " of cluster "
                        + Long.toHexString(stored.clusterId())
                        + ", which does not match --initial-cluster, --advertise-peer-urls and"
                        + " --initial-cluster-token: use the data dir of this member, or an"
                        + " empty one for a new member");
    }

    /**
     * Repairs the log after a crash between installing a snapshot and resetting the log. The store
     * is then ahead of the log or conflicts with its uncommitted entries, and the store takes
     * precedence. Call only after {@code StorageCheck} has ruled out a lost log.
     */
    public static AppliedState repairLog(LogStore log, AppliedState applied) {
        if (applied.index() > log.lastIndex() || log.term(applied.index()) != applied.term()) {
            HardState hard = log.hardState();
            long term = Math.max(hard.term(), applied.term());
            log.reset(
                    applied.index(),
                    applied.term(),
                    new HardState(term, term == hard.term() ? hard.vote() : 0, applied.index()));
        }
        return applied;
    }
}
