package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.config.ConfigLoader;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.peer.PeerHttpClient.Listing;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.member.start.StopMarker;
import org.pdtoolkit.storage.support.DataDirectory;

/**
 * Replaces a member by a new member with the same URLs. The old id is removed before its data is
 * touched and never votes again, so none of its votes or acknowledgements is ever contradicted. ADR
 * 0010 has the argument.
 *
 * <p>A run after an interruption repeats all steps, and replaces any member that an earlier run
 * added.
 */
final class MemberRepair {

    private final RepairDirectory data;
    private final RepairTarget client;
    private final NodeConfig config;
    private final PrintStream steps;

    MemberRepair(RepairDirectory data, RepairTarget client, NodeConfig config, PrintStream steps) {
        this.data = data;
        this.client = client;
        this.config = config;
        this.steps = steps;
    }

    /** Repairs the member if it needs a repair, and returns the result for the user. */
    String run(List<String> endpoints, boolean force, Progress progress)
            throws IOException, InterruptedException {
        RepairDirectory.Condition found = data.examine(force, progress);
        // The other steps print their own progress.
        progress.close();
        found.problem().ifPresent(problem -> steps.println("found: " + problem));
        RepairState state;
        Optional<Path> aside;
        ColdStart.Joining added;
        DataDirectory lock = data.lock();
        try (lock) {
            requireStopped();
            Listing cluster = client.connect(endpoints, found.members());
            Optional<Member> old = client.ownEntry(cluster);
            History history = client.history();
            if (history.origin() == History.Origin.RESTORE && old.isPresent()) {
                // A restore may change the ids, so other ids do not point to a wrong argument.
                requireSameHistory(found, history, old);
            }
            requireSameNode(found, cluster, old);
            requireSameHistory(found, history, old);
            boolean current =
                    old.isPresent()
                            && found.identity()
                                    .map(id -> id.memberId() == old.get().id())
                                    .orElse(false);
            boolean intact = current && found.problem().isEmpty();
            if (intact && found.isBlank() && !old.get().clientUrls().isEmpty()) {
                // A start without a peer to ask has written the initial entries after the loss.
                steps.println("found: the data that this member had in the cluster is missing");
            } else if (intact
                    && StopMarker.LOST_DATA.read(data.path(), old.get().id()).isPresent()) {
                steps.println("found: entries that this member has acknowledged are missing");
            } else if (intact && !force) {
                return data.path()
                        + ": no damage found; nothing was changed. Start the node, or repeat with"
                        + " --force to replace its data anyway";
            }
            steps.println("the other members have a quorum");
            state = removeOld(old, found.wasLearner());
            aside = data.setAside(state.setAside());
            aside.ifPresent(path -> steps.println("moved the old data to " + path));
            added = addNew(state);
        }
        data.prepareJoin(state, added);
        return data.path()
                + ": repaired\nnext: start the node with its usual configuration. It copies the"
                + " data from the leader"
                + (state.voter() ? " and becomes a voter again." : " and stays a learner.")
                + aside.map(path -> " Then you may delete " + path).orElse("");
    }

    private RepairState removeOld(Optional<Member> old, boolean wasLearner)
            throws IOException, InterruptedException {
        Optional<RepairState> earlier = data.earlierRepair();
        // An earlier run adds even a voter as a learner, so its record decides the role.
        boolean voter =
                old.filter(member -> !member.learner() || member.isJoining()).isPresent()
                        || earlier.map(RepairState::voter).orElse(old.isEmpty() && !wasLearner);
        RepairState state =
                earlier.filter(run -> run.phase() == RepairState.Phase.REPLACING)
                        .orElse(
                                new RepairState(
                                        RepairState.Phase.REMOVING,
                                        voter,
                                        data.backend(),
                                        data.unusedName(RepairState.setAsideName(Instant.now())),
                                        Optional.empty()));
        if (old.isPresent()) {
            if (data.isUntouched()) {
                // Record the role, which the cluster forgets with the removal. This also shows that
                // the disk accepts writes.
                state.write(data.path());
            }
            client.remove(old.get().id());
            steps.println("removed member " + describe(old.get()) + " from the cluster");
        }
        state.replacing().write(data.path());
        return state;
    }

    private ColdStart.Joining addNew(RepairState state) throws InterruptedException {
        Listing cluster = client.add(state.voter());
        Member self = client.ownEntry(cluster).orElseThrow();
        if (!self.name().isEmpty()) {
            throw refusal("member " + describe(self) + " has joined with this node's peer URLs");
        }
        steps.println("added this node as member " + describe(self));
        return new ColdStart.Joining(cluster.clusterId(), self, cluster.members());
    }

    private void requireStopped() {
        Optional<String> url = client.runningAt();
        if (url.isPresent()) {
            throw refusal("a member is running at this node's peer URL " + url.get());
        }
    }

    private void requireSameHistory(
            RepairDirectory.Condition found, History history, Optional<Member> old) {
        boolean resumed = data.earlierRepair().isPresent();
        Optional<String> problem = RepairEvidence.objection(found, history, old, resumed);
        if (problem.isPresent()) {
            throw new OfflineException(
                    ExitCode.USAGE,
                    problem.get()
                            + ". Nothing was changed, because this may be the last copy. Run"
                            + " 'pdctl recover'. To give up the data, move it out of "
                            + data.path()
                            + " and repeat this command");
        }
    }

    /** Checks that the directory, the configuration and the cluster belong together. */
    private void requireSameNode(
            RepairDirectory.Condition found, Listing cluster, Optional<Member> old) {
        Optional<ClusterIdentity> stored = found.identity();
        if (stored.isPresent() && stored.get().clusterId() != cluster.clusterId()) {
            throw refusal(
                    "the data belongs to cluster "
                            + Long.toHexString(stored.get().clusterId())
                            + ", but the other members to cluster "
                            + Long.toHexString(cluster.clusterId()));
        }
        for (Member member : cluster.members()) {
            boolean ownsData = stored.isPresent() && stored.get().memberId() == member.id();
            boolean hasUrls = old.isPresent() && old.get().id() == member.id();
            if (!hasUrls && (ownsData || member.name().equals(config.name()))) {
                throw refusal(
                        "member "
                                + describe(member)
                                + " has the peer URLs "
                                + member.peerUrls()
                                + ", but the configuration has "
                                + client.ownPeerUrls()
                                + moveAdvice(member));
            }
            // A start with an empty directory derives the id of the initial member from the flags,
            // although an earlier repair has replaced that member.
            boolean foreign = stored.isPresent() && !ownsData && !found.isBlank();
            if (hasUrls && foreign && !member.name().isEmpty()) {
                throw refusal(
                        "the configuration has the peer URLs of member "
                                + describe(member)
                                + ", but the data belongs to member "
                                + Long.toHexString(stored.get().memberId()));
            }
        }
        if (old.isEmpty() && hasDefaultPeerUrls() && data.earlierRepair().isEmpty()) {
            throw refusal("no member has the default peer URLs " + client.ownPeerUrls());
        }
    }

    private String moveAdvice(Member member) {
        return member.name().equals(config.name())
                ? " (if it has moved, first run 'pdctl member update %s --peer-urls %s')"
                        .formatted(member.name(), String.join(",", client.ownPeerUrls()))
                : "";
    }

    private boolean hasDefaultPeerUrls() {
        return ConfigLoader.load(new String[0], Map.of()) instanceof LoadResult.Start defaults
                && defaults.config().advertisePeerUrls().equals(config.advertisePeerUrls());
    }

    private static OfflineException refusal(String problem) {
        return new OfflineException(
                ExitCode.USAGE,
                problem + ". Give the data directory and the --config file of the stopped node");
    }

    private static String describe(Member member) {
        String id = Long.toHexString(member.id());
        return member.name().isEmpty() ? id : id + " (" + member.name() + ")";
    }
}
