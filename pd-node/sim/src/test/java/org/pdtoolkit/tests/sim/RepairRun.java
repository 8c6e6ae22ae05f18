package org.pdtoolkit.tests.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.peer.PeerHttpClient.Listing;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.tools.storage.StorageRepair;

/** One run of {@code pd-node storage repair} for a stopped member. */
final class RepairRun implements StorageRepair.Cluster {
    private static final int ATTEMPTS = 8;

    private final World world;
    private final Members members;
    private final Hosts hosts;
    private final Node node;
    private final List<Node> endpoints;
    private Node endpoint;
    private int attemptsLeft = ATTEMPTS;

    RepairRun(World world, Members members, Hosts hosts, Node node, List<Node> endpoints) {
        this.world = world;
        this.members = members;
        this.hosts = hosts;
        this.node = node;
        this.endpoints = endpoints;
    }

    void run(boolean force) {
        try {
            String output = StorageRepair.run(members.options.nodeOptions(node), force, this);
            hosts.note("repair.ended", output.lines().findFirst().orElseThrow());
            if (output.contains("stays a learner")) {
                hosts.note("repair.stays a learner", node);
            }
            if (output.contains("pdctl member update " + node.name)) {
                updateUrls();
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("the repair of " + node.name + " failed", e);
        } finally {
            if (!node.disk().lostPower()) {
                checkSetAside();
            }
        }
    }

    /** Runs the command that a refused repair prints for a member that has moved. */
    private void updateUrls() {
        hosts.note("operator.update URLs before a repair", node);
        for (Member member : endpoint.handler.members()) {
            if (member.name().equals(node.name)) {
                change(
                        "member update",
                        to -> to.members().update(member.id(), Procedures.peerUrls(node)));
            }
        }
    }

    private void checkSetAside() {
        boolean setAside = read().filter(this::replacesData).isPresent();
        if (setAside && endpoint != null) {
            world.check(
                    !members.histories.isGoodCopy(node)
                            || !members.histories.isAccidental(endpoint),
                    () -> "repair gives up a good copy for an empty cluster: " + node.name);
            world.count("repair.data set aside");
            members.histories.onEmptied(node);
            node.onDataReplaced();
        }
    }

    /** The file of an earlier repair stays until the member that it added has become a voter. */
    private boolean replacesData(RepairState state) {
        return state.phase() != RepairState.Phase.REMOVING
                && state.joining().filter(added -> added.self().id() == node.memberId()).isEmpty();
    }

    private Optional<RepairState> read() {
        try {
            return RepairState.read(node.dataDir());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Listing list() {
        for (Node candidate : endpoint == null ? endpoints : List.of(endpoint, endpoint)) {
            Optional<List<Member>> list = hosts.call(candidate, to -> to.members().list(true));
            if (list.isPresent()) {
                endpoint = candidate;
                return new Listing(candidate.runtime().raftClusterId(), list.get());
            }
        }
        throw new Hosts.Abandoned();
    }

    @Override
    public History history() {
        return endpoint.runtime().history();
    }

    @Override
    public void remove(long id) {
        if (!members.histories.isAccidental(endpoint)) {
            members.histories.onRemovalRequested(id);
        }
        change("repair's removal", to -> to.members().remove(id));
    }

    @Override
    public void addLearner(List<String> peerUrls) {
        change("repair's addition", to -> to.members().add(peerUrls, true));
    }

    private <T> void change(String step, Function<NodeRuntime, CompletableFuture<T>> request) {
        hosts.step(step, node);
        if (attemptsLeft-- == 0) {
            throw new Hosts.Abandoned();
        }
        if (hosts.call(endpoint, request).isEmpty()) {
            hosts.sleep(2);
        }
    }
}
