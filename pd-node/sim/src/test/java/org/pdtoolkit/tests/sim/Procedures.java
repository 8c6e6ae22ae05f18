package org.pdtoolkit.tests.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.group.JoinRequest;
import org.pdtoolkit.kv.group.MemberChanges;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.ForcedCluster;
import org.pdtoolkit.member.start.InitialCluster;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * The procedures of the manual, step by step. Each throws {@link Hosts.Abandoned} if it cannot
 * finish.
 */
final class Procedures {
    /**
     * The time between stopping a cluster and recovering it. SAFETY.md requires more than the skew
     * of the clocks and of the stopped cluster's timestamps.
     */
    private static final long DOWNTIME_SECONDS = 15;

    private static final long RETRY_SECONDS = 12;
    private static final int FORCE_ATTEMPTS = 10;

    final List<Backup> backups = new ArrayList<>();

    private final World world;
    private final Members members;
    private final Histories histories;
    private final Hosts hosts;
    private final ServerInvariants invariants;
    private final Set<Backup> restored = new HashSet<>();

    /** The peer URLs in the configuration file of each host. */
    private final Map<Node, List<String>> configuredPeers = new HashMap<>();

    private int addresses;

    Procedures(World world, Members members, Hosts hosts, ServerInvariants invariants) {
        this.world = world;
        this.members = members;
        this.hosts = hosts;
        this.invariants = invariants;
        histories = members.histories;
        members.nodes.forEach(node -> configure(node, members.options.founding()));
        histories.reachesPeerWithData = this::reachesPeerWithData;
    }

    void configure(Node node, InitialCluster cluster) {
        node.coldStart = () -> cluster;
        configuredPeers.put(node, cluster.members().values().stream().map(u -> u.get(0)).toList());
    }

    private boolean reachesPeerWithData(Node node) {
        Network network = members.network();
        return configuredPeers.getOrDefault(node, List.of()).stream()
                .map(url -> network.listeningAt(List.of(URI.create(url))))
                .anyMatch(peer -> network.responds(node, peer) && histories.isGoodCopy(peer));
    }

    static List<String> peerUrls(Node node) {
        return List.of(SimulationOptions.peerUrlOf(node.address));
    }

    /**
     * Saves a backup from any member of the cluster, which may lag behind. Leaves out a member that
     * is still replaying the bootstrap, because a restore warns of such a backup.
     */
    void backUp() {
        List<Node> sources = hosts.all(node -> node.serving() && histories.isGoodCopy(node));
        if (!backups.isEmpty()) {
            sources =
                    hosts.all(node ->
                            node.isRunning() && histories.isGoodCopy(node) && hasStores(node));
        }
        if (!sources.isEmpty()) {
            Node source = world.any(sources);
            hosts.note("operator.backup", source);
            backups.add(Backup.of(source, invariants));
        }
    }

    /** Saves a snapshot of a member, whatever its state. */
    Backup save(Node node) {
        hosts.step("save", node);
        if (!node.isRunning() || node.isPaused()) {
            throw new Hosts.Abandoned();
        }
        hosts.note("operator.save", node);
        return Backup.of(node, invariants);
    }

    private static boolean hasStores(Node node) {
        KeyPath keys = new KeyPath(node.handler.stamp().pdClusterId());
        return node.runtime()
                        .machine()
                        .range(Op.Range.of(KeyRange.prefix(keys.of(KeyPath.STORES))))
                        .first()
                != null;
    }

    Backup newestBackup() {
        return backups.getLast();
    }

    /** Returns the hosts on which a restored cluster runs. */
    List<Node> firstHosts() {
        return List.copyOf(members.nodes.subList(0, members.options.size()));
    }

    InitialCluster initialCluster(String token) {
        Map<String, List<String>> urls = new LinkedHashMap<>();
        firstHosts().forEach(node -> urls.put(node.name, peerUrls(node)));
        return new InitialCluster(urls, token);
    }

    /** Stops the members, powers off any other host of the old cluster, and waits. */
    void beginRecovery(List<Node> toStop) {
        toStop.forEach(hosts::stop);
        hosts.all(node -> histories.hasRealData(node) && !histories.isReplaced(node)).stream()
                .filter(hosts::isEnabled)
                .forEach(hosts::lose);
        histories.onRecovery();
        world.runFor(DOWNTIME_SECONDS * World.SECOND);
    }

    /** Restores a backup. A lost host is left out, and keeps its old data. */
    void restore(Backup backup, String token) {
        hosts.note("operator.restore", "by hand");
        if (backup != newestBackup()) {
            hosts.note("operator.restore.older backup", backups.indexOf(backup));
        }
        if (restored.contains(backup)) {
            hosts.note("operator.restore.same backup again", "");
        }
        beginRecovery(members.nodes);
        InitialCluster cluster = initialCluster(token);
        List<Node> built = new ArrayList<>();
        for (Node node : firstHosts()) {
            try {
                setAside(node);
                restoreOn(node, backup, cluster);
                built.add(node);
            } catch (Hosts.Abandoned e) {
                hosts.note("operator.restore.without a host", node);
            }
        }
        for (Node node : built) {
            hosts.start(node);
            world.runFor(world.logUniform(World.MILLI, 2 * World.SECOND));
        }
        built.forEach(node -> hosts.step("first start after restore", node));
    }

    /** Moves the data of a stopped member out of its directory. */
    void setAside(Node node) {
        hosts.step("set aside", node);
        hosts.note("operator.set aside", node);
        hosts.wipe(node);
    }

    /** Runs {@code snapshot restore} on one host. Its configuration often keeps the old token. */
    void restoreOn(Node node, Backup backup, InitialCluster cluster) {
        restored.add(backup);
        hosts.runTool(
                "restore",
                node,
                () -> {
                    // A run that lost its power may have finished nonetheless.
                    if (!isRestored(node)) {
                        members.restore(node, backup, cluster);
                    }
                });
        histories.onRestored(node, backup, cluster.members().size());
        if (world.chance(0.5) || !node.address.equals(node.name)) {
            configure(node, cluster);
        }
    }

    private static boolean isRestored(Node node) {
        return Files.exists(node.dataDir().resolve("FORMAT"));
    }

    /** Removes a member through the PD leader. */
    void remove(long id) {
        Node through = members.leaderOr(null);
        if (through != null) {
            hosts.note("operator.remove member", Long.toHexString(id));
            histories.onRemovalRequested(id);
            retry(through, runtime -> runtime.members().remove(id));
        }
    }

    /** Promotes a learner through the PD leader, unless it is still requesting that itself. */
    void promote(Node node) {
        Node through = members.leaderOr(null);
        if (through != null && node.isRunning() && node.runtime().ready().isDone()) {
            hosts.note("operator.promote", node);
            retry(through, runtime -> runtime.members().promote(node.memberId()));
        }
    }

    /** Stops the other members, and starts the survivor once with force-new-cluster. */
    void force(Node survivor, List<Node> others) {
        hosts.note("operator.force", survivor);
        hosts.step("stop before force", survivor);
        hosts.stop(survivor);
        beginRecovery(others);
        deleteForceMarker(survivor);
        Runnable wiring = survivor.wiring;
        boolean[] forced = {false};
        survivor.wiring =
                () -> {
                    if (!forced[0]) {
                        forced[0] = true;
                        histories.onForced(survivor);
                    }
                    wiring.run();
                };
        BooleanSupplier mayStart = survivor.mayStart;
        survivor.mayStart = () -> !hosts.isLost(survivor);
        survivor.forceNewCluster = true;
        try {
            hosts.step("forced start", survivor);
            hosts.start(survivor);
            // As in the command that recover prints, a failed start is not recorded as done.
            for (int attempt = 1; !hosts.await(2, () -> forced[0]); attempt++) {
                hosts.note("force.start failed", survivor.toString());
                if (attempt == FORCE_ATTEMPTS) {
                    throw new Hosts.Abandoned();
                }
                hosts.start(survivor);
            }
            world.runFor(world.logUniform(World.MILLI, World.SECOND));
            hosts.step("first leader after force", survivor);
            hosts.await(RETRY_SECONDS, survivor::serving);
        } finally {
            survivor.forceNewCluster = false;
            survivor.mayStart = mayStart;
            survivor.wiring = wiring;
        }
    }

    /** As in the command that recover prints. An earlier recovery's marker disables the flag. */
    static void deleteForceMarker(Node node) {
        try {
            if (Files.deleteIfExists(node.dataDir().resolve(ForcedCluster.MARKER))) {
                DurableFiles.syncDirectory(node.dataDir());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs {@code pd-node storage repair} for a stopped member through the given members. */
    void repair(Node node, List<Node> endpoints, boolean force) {
        hosts.note("operator.repair", node);
        if (node.coldStart == null) {
            configure(node, members.options.founding());
        }
        hosts.runTool(
                "repair",
                node,
                () -> new RepairRun(world, members, hosts, node, endpoints).run(force));
    }

    /** Adds the node as {@code --join} does. The node is not started. */
    void addByJoin(Node node) {
        hosts.note("operator.join", node);
        Node through = members.leaderOr(null);
        if (through == null) {
            throw new Hosts.Abandoned();
        }
        hosts.step("join", node);
        JoinRequest request = new JoinRequest(node.name, peerUrls(node), 0);
        MemberChanges.Changed added = retry(through, runtime -> runtime.members().join(request));
        node.coldStart =
                new Node.Newcomer(
                        new ColdStart.Joining(
                                through.runtime().raftClusterId(),
                                added.member(),
                                added.members()));
    }

    private <T> T retry(Node node, Function<NodeRuntime, CompletableFuture<T>> request) {
        for (long second = 0; second < RETRY_SECONDS; second += 2) {
            Optional<T> result = hosts.call(node, request);
            if (result.isPresent()) {
                return result.get();
            }
            hosts.sleep(2);
        }
        throw new Hosts.Abandoned();
    }

    /** Restarts the members at new addresses. Their stored URLs stay as they are. */
    void changeAddresses(List<Node> moved) {
        hosts.note(moved.size() == 1 ? "operator.move one" : "operator.move all", moved);
        moved.forEach(hosts::stop);
        for (Node node : moved) {
            hosts.step("address change", node);
            node.address = "host" + ++addresses;
            hosts.start(node);
        }
    }

    /** Does what {@code pdctl member update --all} does with the addresses of these members. */
    void updateUrls(List<Node> running) {
        hosts.note("operator.update URLs", running);
        Map<Long, List<String>> urls = new TreeMap<>();
        running.forEach(node -> urls.put(node.memberId(), peerUrls(node)));
        running.forEach(node -> node.arrive(() -> node.runtime().members().redirect(urls)));
        for (Node node : running) {
            hosts.step("member update", node);
            hosts.await(RETRY_SECONDS, () -> running.stream().anyMatch(Node::serving));
            Node through = running.stream().filter(Node::serving).findFirst().orElse(node);
            long id = node.memberId();
            if (through.handler.members().stream()
                    .anyMatch(m -> m.id() == id && !m.peerUrls().equals(urls.get(id)))) {
                retry(through, runtime -> runtime.members().update(id, urls.get(id)));
            }
        }
    }
}
