package org.pdtoolkit.pdapi.grpc.member;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.Member;

/**
 * Tracks the voters that a running TiDB may not know yet (ADR 0033). TiDB reads the member list
 * only periodically, and skips learners. If only such voters remain, a removed member stays until
 * TiDB has asked.
 *
 * <p>Thread-safe. Only {@link #awaitClients} blocks.
 */
public final class NewVoters {
    public static final Duration TICK = Duration.ofMillis(250);
    private static final Logger LOG = LogManager.getLogger(NewVoters.class);

    /** TiDB's etcd clients read the list every 30 s, and its PD client every 60 s. */
    private static final long NEW_MILLIS = 65_000;

    private final long self;
    private final Supplier<List<Member>> members;
    private final Supplier<CompletionStage<Boolean>> tidbCheck;

    private final LongSupplier clockMillis;

    /** The time from which each voter is known. Empty before the first tick. */
    private final Map<Long, Long> knownFrom = new HashMap<>();

    private volatile boolean tidbRuns;

    /**
     * @param tidbCheck finds out whether a TiDB is registered
     */
    public NewVoters(
            long self,
            Supplier<List<Member>> members,
            Supplier<CompletionStage<Boolean>> tidbCheck,
            LongSupplier clockMillis) {
        this.self = self;
        this.members = members;
        this.tidbCheck = tidbCheck;

        this.clockMillis = clockMillis;
    }

    /** Call every {@link #TICK} once this member has caught up. The first call's voters are old. */
    public void tick() {
        synchronized (this) {
            if (knownFrom.isEmpty()) {
                voters().forEach(voter -> knownFrom.put(voter.id(), clockMillis.getAsLong()));
            }
        }
        if (!observe().isEmpty() || members.get().stream().anyMatch(Member::learner)) {
            tidbCheck.get().thenAccept(found -> tidbRuns = found);
        }
    }

    private List<Member> voters() {
        return members.get().stream().filter(member -> !member.learner()).toList();
    }

    private synchronized Map<Long, Long> observe() {
        Map<Long, Long> remaining = new TreeMap<>();
        long now = clockMillis.getAsLong();
        for (Member voter : knownFrom.isEmpty() ? List.<Member>of() : voters()) {
            if (!voter.clientUrls().isEmpty()) {
                knownFrom.putIfAbsent(voter.id(), now + NEW_MILLIS);
            }
            long millis = knownFrom.getOrDefault(voter.id(), now + NEW_MILLIS) - now;
            if (millis > 0) {
                remaining.put(voter.id(), millis);
            }
        }
        return remaining;
    }

    /** Returns the time until TiDB knows each new voter, by member id. Empty without a TiDB. */
    public Map<Long, Long> millisUntilKnown() {
        return tidbRuns ? observe() : Map.of();
    }

    /** Returns the time until TiDB knows a voter besides this member. */
    long neededMillis() {
        Map<Long, Long> unknown = millisUntilKnown();
        return others().mapToLong(voter -> unknown.getOrDefault(voter.id(), 0L)).min().orElse(0);
    }

    private Stream<Member> others() {
        return voters().stream().filter(voter -> voter.id() != self);
    }

    /** Delays the exit of a removed member while TiDB needs it, for at most 65 s. */
    public void awaitClients() throws InterruptedException {
        long millis = neededMillis();
        if (millis > 0) {

            LOG.info(
                    "waiting {} s before the exit, until TiDB has read the new member list;"
                            + " SIGKILL ends the wait",
                    (millis + 999) / 1_000);
            Thread.sleep(millis);
        }
    }
}
