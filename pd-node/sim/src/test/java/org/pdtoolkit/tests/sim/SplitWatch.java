package org.pdtoolkit.tests.sim;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.kv.group.MemberState;

/**
 * Checks that an accidental cluster stops serving once the real one can reach it, and that no
 * member of the real cluster ever refuses its clients in favor of another.
 */
final class SplitWatch {
    /** A member dials a peer every two seconds at most, and a call takes effect within a tick. */
    private static final long NOTICE_NANOS = 6 * World.SECOND;

    private final World world;
    private final Members members;

    /** Since when each accidental leader has served within reach, by the caller's and its life. */
    private final Map<List<Integer>, Long> servingSince = new HashMap<>();

    SplitWatch(World world, Members members) {
        this.world = world;
        this.members = members;
    }

    void start() {
        world.at(
                World.SECOND / 2,
                "split watch",
                () -> {
                    members.nodes.stream().filter(Node::isRunning).forEach(this::check);
                    start();
                });
    }

    private void check(Node node) {
        if (node.runtime().consensus().memberState() == MemberState.CONTESTED) {
            world.count("contested." + node.runtime().history().origin().label());
            world.check(
                    !members.histories.isGoodCopy(node) || !node.runtime().ready().isDone(),
                    () -> "a member of the real cluster refuses its clients: " + node.name);
        }
        for (Node real : members.nodes) {
            List<Integer> pair = List.of(node.number, node.life(), real.number, real.life());
            if (members.histories.isAccidental(node) && node.serving() && calls(real, node)) {
                long since = servingSince.computeIfAbsent(pair, first -> world.now());
                world.check(
                        world.now() - since < NOTICE_NANOS,
                        () -> "two clusters serve: " + node.name + " beside " + real.name);
            } else {
                servingSince.remove(pair);
            }
        }
    }

    private boolean calls(Node real, Node node) {
        return real.isRunning()
                && !real.isPaused()
                && members.histories.isGoodCopy(real)
                && members.network().responds(real, node)
                && real.handler.members().stream()
                        .flatMap(member -> member.peerUrls().stream())
                        .anyMatch(url -> URI.create(url).getHost().equals(node.address));
    }
}
