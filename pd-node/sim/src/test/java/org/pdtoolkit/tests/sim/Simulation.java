package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.group.Consensus;
import org.pdtoolkit.member.group.ReconfigurationRules;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.tests.check.TsoHistory;

/**
 * Runs one cluster with one seed: starts it, injects faults, stops them, and checks that it
 * recovers.
 */
final class Simulation implements Scenario {
    private static final long TROUBLE_MIN = 8 * World.SECOND;
    private static final long TROUBLE_MAX = 40 * World.SECOND;
    private static final long HEALING_MAX = 90 * World.SECOND;
    private static final long STEP = 100 * World.MILLI;
    private static final int KV_CLIENTS = 4;
    private static final int TSO_CLIENTS = 2;
    private static final int WATCHERS = 2;
    private static final int[] SIZES = {1, 2, 3, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7};

    private final World world;
    private final Invariants invariants;
    private final Network network;
    private final Faults faults;
    private final List<Node> nodes = new ArrayList<>();
    private final SimulationOptions options;
    private final MemberHistory history;
    private final KvClient.History calls = new KvClient.History();
    private final TreeMap<Long, Long> ids = new TreeMap<>();
    private final Map<Long, String> revisions = Watcher.newLog();
    private final List<Client> clients = new ArrayList<>();
    private final List<TsoClient> tsoClients = new ArrayList<>();
    private final List<TsoClient> localClients = new ArrayList<>();
    private final List<Watcher> watchers = new ArrayList<>();

    /**
     * Protects the quorum during membership changes. This field and {@link #members} are {@code
     * null} if the run has no such changes.
     */
    private final QuorumGuard census;

    private final MemberClient members;

    private final Set<Node> voters = new HashSet<>();
    private int numbers;

    /** A client that is only used for the final reads. */
    private final KvClient reader;

    Simulation(long seed, Mutation mutation) {
        world = new World(seed);
        boolean compaction = world.chance(0.25);
        int founders = SIZES[world.random.nextInt(SIZES.length)];

        boolean changing = seed % 2 != 0;
        boolean strict = !changing || world.chance(0.4);
        options =
                new SimulationOptions(
                        founders,
                        new ReconfigurationRules(strict, 1),
                        SettingsPlan.random(world, UnaryOperator.identity()),
                        world.logUniform(30, 2_000),
                        world.between(1, 50),
                        compaction,
                        mutation);
        history = new MemberHistory(world, founders);
        invariants = new Invariants(world, history, !compaction);
        network = new Network(world, invariants);
        for (int i = 1; i <= options.size(); i++) {
            nodes.add(node(options.nameOf(i), options::founding));
        }
        census = changing ? new QuorumGuard(history, nodes) : null;
        faults = new Faults(world, network, nodes, census);
        for (int i = 0; i < KV_CLIENTS; i++) {
            clients.add(new KvClient(world, nodes, calls));
        }
        for (int i = 0; i < TSO_CLIENTS; i++) {
            tsoClients.add(new TsoClient(world, nodes, ""));
        }
        for (String datacentre : SimulationOptions.DATACENTRES) {
            localClients.add(new TsoClient(world, nodes, datacentre));
        }
        clients.addAll(tsoClients);
        clients.addAll(localClients);
        clients.add(new IdClient(world, nodes, ids));
        clients.add(new LeaseClient(world, nodes, 1));
        for (int i = 0; i < WATCHERS; i++) {
            watchers.add(new Watcher(world, nodes, revisions));
        }
        members =
                changing
                        ? new MemberClient(world, nodes, history, census, this::newcomer, strict)
                        : null;
        reader = new KvClient(world, nodes, calls);
        reader.stop();
    }

    private Node node(String name, ColdStart coldStart) {
        return new Node(world, network, invariants, options, ++numbers, name, coldStart);
    }

    private Node newcomer(String name, ColdStart.Joining joining) {
        Node node = node(name, new Node.Newcomer(joining));
        faults.setBackgroundFaults(node);
        node.reconnectPeriodically(World.SECOND);
        return node;
    }

    @Override
    public World world() {
        return world;
    }

    @Override
    public void run() {
        world.afterEvent(this::checkOneServes);
        for (Node node : nodes) {
            world.at(world.between(0, World.SECOND), "start", node::start);
        }
        clients.forEach(Client::start);
        if (members != null) {
            members.start();
            nodes.forEach(node -> node.reconnectPeriodically(World.SECOND));
        }
        watchers.forEach(Watcher::start);
        world.at(world.between(0, 4 * World.SECOND), "faults", faults::start);
        world.runFor(world.logUniform(TROUBLE_MIN, TROUBLE_MAX));
        heal();
        checkHistories();
        world.count("op.kv", calls.answered());
        localClients.forEach(client -> world.count("op.tso local", client.history().size()));
        tsoClients.forEach(client -> world.count("op.tso", client.history().size()));
    }

    private void checkOneServes() {
        Node first = null;
        for (Node node : nodes) {
            checkRole(node);
            if (node.serving()) {
                node.checkMayServe(world.now());
                Node other = first;
                world.check(other == null, () -> other + " and " + node + " both serve");
                first = node;
            }
        }
    }

    /** Checks that a member that has known itself as a voter never again answers as a learner. */
    private void checkRole(Node node) {
        if (members == null || !node.isRunning()) {
            return;
        }
        Consensus view = node.runtime().consensus();
        if (voters.contains(node)) {
            world.check(!view.isLearner(), () -> node.name + " answers as a learner again");
        } else if (view.members().stream()
                .anyMatch(member -> member.id() == view.memberId() && !member.learner())) {
            voters.add(node);
        }
    }

    /** Stops all faults, after which the cluster must recover soon. */
    private void heal() {
        faults.heal();
        options.settings().settle(nodes);
        if (members != null) {
            members.tidyUp();
            await("members in order", members::isTidy);
        }
        int answered = tsoClients.get(0).history().size();
        await("a PD leader", () -> nodes.stream().anyMatch(Node::serving));
        await("timestamps", () -> tsoClients.get(0).history().size() > answered + 3);
        long before = calls.answered();
        await("answers to reads and writes", () -> calls.answered() > before + 50);
        clients.forEach(Client::stop);
        world.runFor(5 * World.SECOND);
        if (members != null) {
            finishMembers();
        }
        for (int key = 0; key < KvClient.KEYS; key++) {
            readAgain(key);
        }
        await("every member with everything applied", this::allApplied);
        checkSameState();
        await("watchers up to date", this::watchersAreDone);
        for (long revision : calls.revisions()) {
            world.check(
                    revisions.containsKey(revision) || compactedBefore(revision),
                    () -> "no watcher saw the acknowledged revision " + revision);
        }
    }

    /**
     * Checks that removed members exit, and that all others are up and agree on the member list.
     */
    private void finishMembers() {
        await("members in order", members::isTidy);
        members.stop();
        await("end of removed members", this::removedHaveEnded);
        nodes.removeIf(node -> history.isRemoved(node.memberId()));
        await(
                "list of members that all agree on",
                () ->
                        allApplied()
                                && upNodes().stream()
                                        .map(node -> node.runtime().consensus().members())
                                        .allMatch(history.latest().members()::equals));
    }

    private boolean removedHaveEnded() {
        return nodes.stream()
                .filter(node -> history.isRemoved(node.memberId()))
                .allMatch(node -> node.hasEnded() || node.isLost());
    }

    private void readAgain(int key) {
        long before = calls.answered();
        await(
                "a read of key " + key,
                () -> {
                    reader.read(upNodes().get(0), key);
                    world.runFor(STEP);
                    return calls.answered() > before;
                });
    }

    private List<Node> upNodes() {
        return nodes.stream().filter(Node::isRunning).toList();
    }

    private void await(String what, BooleanSupplier condition) {
        long end = world.now() + HEALING_MAX;
        while (!condition.getAsBoolean()) {
            world.check(world.now() < end, () -> "healed, but no " + what + ": " + nodes);
            for (Node node : nodes) {
                if (!node.isRunning() && !node.isLost() && !node.hasEnded()) {
                    node.disk().makeRoom();
                    node.start();
                }
            }
            world.runFor(STEP);
        }
    }

    private boolean allApplied() {
        Set<Long> applied = new HashSet<>();
        upNodes().forEach(node -> applied.add(node.runtime().appliedIndex()));
        boolean all = nodes.stream().allMatch(node -> node.isRunning() || node.isLost());
        return all && applied.equals(Set.of(invariants.lastApplied()));
    }

    private void checkSameState() {
        List<Node> up = upNodes();
        OpResult.Range first = everything(up.get(0));
        for (Node node : up) {
            world.check(
                    everything(node).equals(first),
                    () -> "the states of " + up.get(0).name + " and " + node.name + " differ");
        }
        world.trace(first.revision());
    }

    private static OpResult.Range everything(Node node) {
        return node.runtime().machine().range(Op.Range.of(KeyRange.prefix(Bytes.EMPTY)));
    }

    private boolean watchersAreDone() {
        long revision = upNodes().get(0).runtime().machine().revision();
        return watchers.stream().allMatch(watcher -> watcher.last() == revision);
    }

    private boolean compactedBefore(long revision) {
        return revision <= upNodes().get(0).runtime().machine().compactRevision();
    }

    private void checkHistories() {
        calls.check(world);
        List<TsoHistory> global = tsoClients.stream().map(TsoClient::history).toList();
        List<String> wrong = TsoHistory.violations(global);
        world.check(wrong.isEmpty(), () -> "timestamps: " + wrong);
        // Local timestamps are ordered with the global ones, but not with another datacentre's.
        for (TsoClient local : localClients) {
            List<TsoHistory> both = new ArrayList<>(global);
            both.add(local.history());
            List<String> mixed = TsoHistory.violations(both);
            world.check(mixed.isEmpty(), () -> "local timestamps: " + mixed);
        }
    }

    @Override
    public String toString() {
        return nodes.toString();
    }
}
