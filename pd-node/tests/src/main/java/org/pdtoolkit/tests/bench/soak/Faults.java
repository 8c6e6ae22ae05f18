package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.pdtoolkit.tests.process.NodeProcess;

/** Injects faults in a seeded order, in which every kind occurs equally often. */
final class Faults {
    /** The member that is never killed, because a restart would hide its leaks. */
    static final String SURVIVOR = "pd1";

    private static final int MILLIS_MIN = 1_000;
    private static final int MILLIS_MAX = 10_000;

    private enum Kind {
        KILL_LEADER,
        KILL_FOLLOWER,
        PAUSE_LEADER,
        PAUSE_FOLLOWER,
        /** Transfers leadership to the survivor, or away from it if it leads. */
        TRANSFER,
        ISOLATE_LEADER,
        ISOLATE_FOLLOWER,
        /** Breaks the connections to or from the leader, but not both. */
        ONE_WAY_LINKS;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final SoakCluster cluster;
    private final Random random;
    private final List<Kind> deck = new ArrayList<>();
    private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);

    Faults(SoakCluster cluster, long seed) {
        this.cluster = cluster;
        random = new Random(seed);
    }

    /** Injects the next fault, ends it after a few seconds, and returns its description. */
    String injectNext(Runnable onPlanned) throws InterruptedException {
        if (deck.isEmpty()) {
            deck.addAll(List.of(Kind.values()));
            Collections.shuffle(deck, random);
        }
        Kind kind = deck.removeLast();
        // Draw the same numbers for every kind, so that the sequence depends only on the seed.
        boolean coin = random.nextBoolean();
        Duration length = Duration.ofMillis(random.nextInt(MILLIS_MIN, MILLIS_MAX));
        String leader = cluster.leader();
        String mortal = pick(coin, leader, SURVIVOR);
        String follower = pick(coin, leader);
        if (kind == Kind.TRANSFER) {
            onPlanned.run();
        }
        String target =
                switch (kind) {
                    case KILL_LEADER ->
                            kill(leader.equals(SURVIVOR) ? transfer(mortal) : leader, length);
                    case KILL_FOLLOWER -> kill(mortal, length);
                    case PAUSE_LEADER -> pause(leader, length);
                    case PAUSE_FOLLOWER -> pause(follower, length);
                    case TRANSFER -> transfer(leader.equals(SURVIVOR) ? follower : SURVIVOR);
                    case ISOLATE_LEADER -> breakLinks(leader, true, true, length);
                    case ISOLATE_FOLLOWER -> breakLinks(follower, true, true, length);
                    case ONE_WAY_LINKS -> breakLinks(leader, coin, !coin, length);
                };
        counts.merge(kind, 1, Integer::sum);
        return kind.label()
                + " "
                + target
                + (kind == Kind.TRANSFER ? "" : " for " + length.toSeconds() + " s");
    }

    private static String pick(boolean first, String... except) {
        List<String> members = new ArrayList<>(SoakCluster.MEMBERS);
        members.removeAll(List.of(except));
        return members.get(first ? 0 : members.size() - 1);
    }

    private String kill(String member, Duration length) throws InterruptedException {
        NodeProcess node = cluster.local().node(member);
        if (!node.isAlive()) {
            throw new IllegalStateException(member + " exited by itself");
        }
        node.kill();
        Thread.sleep(length.toMillis());
        node.start();
        return member;
    }

    private String pause(String member, Duration length) throws InterruptedException {
        NodeProcess node = cluster.local().node(member);
        node.pause();
        Thread.sleep(length.toMillis());
        node.resume();
        return member;
    }

    /** Repeats the request, because on a busy machine an election can undo a transfer. */
    private String transfer(String member) {
        cluster.retry(
                "transfer to " + member,
                () -> {
                    String leader = cluster.leader();
                    if (!leader.equals(member)) {
                        cluster.http(leader, "POST", "/pd/api/v1/leader/transfer/" + member, "");
                        throw new IOException(leader + " still leads");
                    }
                });
        return member;
    }

    private String breakLinks(String member, boolean incoming, boolean outgoing, Duration length)
            throws InterruptedException {
        if (incoming) {
            cluster.breakIncoming(member);
        }
        if (outgoing) {
            cluster.breakOutgoing(member);
        }
        Thread.sleep(length.toMillis());
        cluster.mendLinks();
        return incoming == outgoing ? member : (incoming ? "to " : "from ") + member;
    }

    /** Returns the number of faults of each kind. */
    String json() {
        return counts.entrySet().stream()
                .map(entry -> "\"" + entry.getKey().label() + "\":" + entry.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }
}
