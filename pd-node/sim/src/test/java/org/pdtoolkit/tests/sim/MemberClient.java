package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberChanges.Changed;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.tests.sim.QuorumGuard.Kind;
import org.pdtoolkit.tests.sim.QuorumGuard.Step;

/** A simulated administrator that adds, promotes, moves, replaces and removes members. */
final class MemberClient extends Client {
    private static final int VOTERS_MAX = 7;
    private static final int FLOATING_MAX = 2;
    private static final long START_DELAY_MAX = 3 * World.SECOND;

    /** Creates the node for an added member. */
    interface NodeFactory {
        Node create(String name, ColdStart.Joining joining);
    }

    /** The inputs from which a member id was derived, so that the id can be reproduced. */
    private record Made(long id, List<String> urls, long second) {}

    private final MemberHistory history;
    private final QuorumGuard census;
    private final NodeFactory newcomers;
    private final boolean strict;
    private final List<Made> made = new ArrayList<>();
    private int names;

    /**
     * The name of a member that was removed because its disk was damaged, or {@code null}. The next
     * added member reuses this name.
     */
    private String vacancy;

    /** Whether an earlier attempt at the pending membership change may still be applied. */
    private boolean maybeDone;

    private boolean tidying;

    MemberClient(
            World world,
            List<Node> nodes,
            MemberHistory history,
            QuorumGuard census,
            NodeFactory newcomers,
            boolean strict) {
        super(world, nodes, world.logUniform(100 * World.MILLI, 3 * World.SECOND));
        this.history = history;
        this.census = census;
        this.newcomers = newcomers;
        this.strict = strict;
        this.names = nodes.size();
    }

    /**
     * Stops making random membership changes. From now on, this client only removes permanently
     * failed members.
     */
    void tidyUp() {
        tidying = true;
    }

    /** Returns whether every member has a working node and no change is pending. */
    boolean isTidy() {
        MemberHistory.Version latest = history.latest();
        return census.pending() == null && latest != null && broken(latest) == null;
    }

    @Override
    protected void next(Node target) {
        nodes.removeIf(node -> node.hasEnded() && world.chance(0.3));
        MemberHistory.Version latest = history.latest();
        if (latest == null || nodes.stream().anyMatch(MemberClient::isYetToStart)) {
            // Wait until all initial members have started, so that none is mistaken for a failed
            // member.
            scheduleNext();
            return;
        }
        for (Member member : latest.members()) {
            if (census.nodeOf(member.id()) == null) {
                census.floating().remove(member.peerUrls().get(0));
            }
        }
        Step pending = census.pending();
        if (pending != null && isDone(pending, latest)) {
            census.pending(null);
            pending = null;
        }
        if (pending != null) {
            Node concerned = census.nodeOf(pending.id());
            if (pending.kind() == Kind.PROMOTE && (concerned == null || concerned.isLost())) {
                census.removeInstead();
            }
            carryOut(target, census.pending());
            return;
        }
        maybeDone = false;
        Member broken = broken(latest);
        if (broken != null && (tidying || world.chance(0.5))) {
            repair(target, broken);
        } else if (tidying || world.chance(0.3)) {
            list(target);
        } else {
            choose(target, latest);
        }
    }

    private static boolean isYetToStart(Node node) {
        return node.memberId() == 0 && !node.isLost();
    }

    private static boolean isDone(Step step, MemberHistory.Version latest) {
        Member member = find(latest, step.id());
        return member == null || (step.kind() == Kind.PROMOTE && !member.learner());
    }

    private static Member find(MemberHistory.Version version, long id) {
        return version.members().stream().filter(m -> m.id() == id).findFirst().orElse(null);
    }

    /**
     * Returns a member whose simulated node does not exist or has a damaged disk, or {@code null}
     * if there is none.
     */
    private Member broken(MemberHistory.Version latest) {
        for (Member member : latest.members()) {
            Node node = census.nodeOf(member.id());
            if (node == null || node.isLost()) {
                return member;
            }
        }
        return null;
    }

    private void repair(Node target, Member broken) {
        Node node = census.nodeOf(broken.id());
        if (node == null && broken.name().isEmpty() && !tidying && world.chance(0.5)) {
            world.count("member.late start");
            startJoiningNode(target, broken, history.latest().members(), "late" + ++names);
            scheduleNext();
        } else {
            vacancy = node == null || tidying ? null : node.name;
            carryOut(target, new Step(Kind.REMOVE, broken.id()));
        }
    }

    private void choose(Node target, MemberHistory.Version latest) {
        Member any = latest.members().get(world.random.nextInt(latest.members().size()));
        Member learner = latest.members().stream().filter(Member::learner).findFirst().orElse(null);
        int dice = world.random.nextInt(100);
        if (learner != null && dice < 40) {
            attempt(target, new Step(Kind.PROMOTE, learner.id()));
        } else if (dice < 50) {
            attempt(target, new Step(Kind.REMOVE, any.id()));
        } else if (dice < 58) {
            Node leader = nodes.stream().filter(Node::serving).findFirst().orElse(target);
            attempt(target, new Step(Kind.REMOVE, leader.memberId()));
        } else if (dice < 64) {
            tryReusingRemovedId(target);
        } else if (dice < 70) {
            tryForbidden(target);
        } else if (dice < 76) {
            carryOut(target, new Step(Kind.MOVE, any.id()));
        } else if (latest.voters().size() < VOTERS_MAX) {
            Kind kind = world.chance(0.5) ? Kind.ADD_VOTER : Kind.ADD_LEARNER;
            boolean few = census.floating().size() < FLOATING_MAX;
            Step step = new Step(few ? kind : Kind.ADD_LEARNER, 0);
            add(target, census.mayDo(step) ? step.kind() : Kind.ADD_LEARNER);
        } else {
            list(target);
        }
    }

    private void attempt(Node target, Step step) {
        if (census.mayDo(step)) {
            carryOut(target, step);
        } else {
            list(target);
        }
    }

    // ---- calls --------------------------------------------------------------------------------

    private void list(Node target) {
        long known = history.latest().index();
        this.<List<Member>>call(
                target,
                () -> target.runtime().members().list(true),
                (list, failure) -> {
                    if (failure == null) {
                        world.count("op.member list");
                        world.check(
                                history.isListedSince(known, list, target),
                                () ->
                                        target.name
                                                + " lists members of before "
                                                + known
                                                + ": "
                                                + list);
                    }
                    scheduleNext();
                });
    }

    private void carryOut(Node target, Step step) {
        census.pending(step);
        ask(
                target,
                step,
                () ->
                        switch (step.kind()) {
                            case PROMOTE -> target.runtime().members().promote(step.id());
                            case REMOVE -> target.runtime().members().remove(step.id());
                            default ->
                                    target.runtime().members().update(step.id(), List.of(newUrl()));
                        });
    }

    private String newUrl() {
        return "http://moved" + ++names + ":2380";
    }

    private void ask(Node target, Step step, Supplier<CompletableFuture<Changed>> request) {
        Kind kind = step.kind();
        Member before = find(history.latest(), step.id());
        long known = history.latest().index();
        this.<Changed>call(
                target,
                request,
                (changed, failure) -> {
                    if (failure == null) {
                        done(target, kind, known, changed.members());
                        census.pending(null);
                    } else {
                        maybeDone |= unknown(kind, failure);
                        if (!maybeDone && before != null) {
                            checkUnchanged(before, kind);
                        }
                        if (!maybeDone || kind == Kind.MOVE) {
                            census.pending(null);
                        }
                    }
                    scheduleNext();
                });
    }

    /** Ignores the URLs, which an earlier move with an unknown outcome may still change. */
    private void checkUnchanged(Member before, Kind refused) {
        Member after = find(history.latest(), before.id());
        world.check(
                after != null && after.learner() == before.learner(),
                () -> "a refused " + refused + " changed " + before + " to " + after);
    }

    private void done(Node target, Kind kind, long known, List<Member> members) {
        world.count("op.member " + kind);
        world.check(
                history.isSince(known, members),
                () -> target.name + " shows members of before " + known + ": " + members);
    }

    private boolean unknown(Kind kind, Throwable failure) {
        boolean unknown = outcomeUnknown(failure);
        world.count(
                unknown
                        ? "member.unknown " + kind
                        : "member.refused " + ((KvException) failure).error());
        return unknown;
    }

    private void add(Node target, Kind kind) {
        boolean voter = kind == Kind.ADD_VOTER;
        String name = vacancy == null ? "pd" + ++names : vacancy;
        String url = SimulationOptions.peerUrlOf(name);
        vacancy = null;
        if (voter) {
            census.floating().add(url);
        }
        long[] second = {0};
        long known = history.latest().index();
        this.<Changed>call(
                target,
                () -> {
                    second[0] = target.wallMillis() / 1_000;
                    return target.runtime().members().add(List.of(url), !voter);
                },
                (changed, failure) -> {
                    boolean over = failure == null || !unknown(kind, failure);
                    if (voter && over) {
                        census.floating().remove(url);
                    }
                    if (failure == null) {
                        done(target, kind, known, changed.members());
                        made.add(new Made(changed.member().id(), List.of(url), second[0]));
                        startJoiningNode(target, changed.member(), changed.members(), name);
                    }
                    scheduleNext();
                });
    }

    private void startJoiningNode(Node target, Member member, List<Member> members, String name) {
        Node told = target.runtime() == null ? nodes.get(0) : target;
        Node node =
                newcomers.create(
                        name,
                        new ColdStart.Joining(told.runtime().raftClusterId(), member, members));
        nodes.add(node);
        world.at(world.logUniform(World.MILLI, START_DELAY_MAX), "start", node::start);
    }

    /**
     * Tries to add a member with the id of a removed one. Ids are derived from the peer URLs and
     * the time, so this sets the clock back to when the removed member was added.
     */
    private void tryReusingRemovedId(Node target) {
        List<Made> removed = made.stream().filter(m -> history.isRemoved(m.id())).toList();
        if (removed.isEmpty()) {
            list(target);
            return;
        }
        Made again = removed.get(world.random.nextInt(removed.size()));
        this.<Changed>call(
                target,
                () -> {
                    world.count("fault.clock jump");
                    target.wallOffsetMillis += again.second() * 1_000 + 500 - target.wallMillis();
                    long second = target.wallMillis() / 1_000;
                    world.check(
                            ClusterIdentity.memberId(again.urls(), Long.toString(second))
                                    == again.id(),
                            "ids are made in another way");
                    return target.runtime().members().add(again.urls(), true);
                },
                (changed, failure) -> {
                    world.check(failure != null, () -> "a removed id was given again: " + changed);
                    unknown(Kind.ADD_LEARNER, failure);
                    scheduleNext();
                });
    }

    /**
     * Tries a membership change that the strict reconfiguration check must reject immediately,
     * because too few started members would remain for a quorum.
     */
    private void tryForbidden(Node target) {
        boolean removal = world.chance(0.5);
        this.<Changed>call(
                target,
                () -> {
                    List<Member> members = target.runtime().consensus().members();
                    List<Member> voters = members.stream().filter(m -> !m.learner()).toList();
                    long started = voters.stream().filter(m -> !m.name().isEmpty()).count();
                    int after = voters.size() + (removal ? -1 : 1);
                    long left = started - (removal ? 1 : 0);
                    boolean first = !removal && voters.size() == 1 && started == 1;
                    if (!strict || first || started == 0 || left >= after / 2 + 1) {
                        return CompletableFuture.failedFuture(new KvException(KvError.NO_LEADER));
                    }
                    world.count("member.forbidden");
                    CompletableFuture<Changed> answer =
                            removal
                                    ? target.runtime().members().remove(startedOf(voters))
                                    : target.runtime().members().add(List.of(newUrl()), false);
                    world.check(
                            answer.isCompletedExceptionally(),
                            () -> target.name + " would change " + members);
                    return answer;
                },
                (changed, failure) -> scheduleNext());
    }

    private static long startedOf(List<Member> voters) {
        return voters.stream().filter(m -> !m.name().isEmpty()).findFirst().orElseThrow().id();
    }
}
