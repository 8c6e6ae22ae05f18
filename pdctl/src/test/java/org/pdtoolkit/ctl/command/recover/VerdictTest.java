package org.pdtoolkit.ctl.command.recover;

import org.pdtoolkit.ctl.Trees;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Outage.Data;
import org.pdtoolkit.ctl.command.recover.Outage.Host;
import org.pdtoolkit.ctl.command.recover.Outage.State;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.MemberStates.Status;
import org.pdtoolkit.ctl.model.NoResponse.Evidence;

class VerdictTest {
    private static final int SEEDS = 1_500;

    private static Plan plan(Observations seen, RecoverOptions options) {
        return Verdict.of(seen, options, ActionCommands.PLAIN);
    }

    static List<Action> actions(List<Plan.Step> steps) {
        return steps.stream().flatMap(step -> step.actions().stream()).toList();
    }

    /** Returns the actions that change something, as in "Stop2 Force1". */
    static String changes(Plan plan, Plan.State state) {
        return actions(plan.steps(state)).stream()
                .map(a -> a.toString().replaceAll("\\[(unit=Unit\\[name=pd(\\d))?.*", "$2"))
                .filter(word -> !word.matches("(ReadLog|List|Check).*"))
                .collect(Collectors.joining(" "));
    }

    /** The flags are the numbers of the lost members, and "b" for a backup. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    OLD OLD OLD | b | HEALTHY | |
                    OLD OLD DOWN | | MEMBERS_MISSING | Start3 | Stop3 Repair3 Start3
                    OLD OLD HUNG | | MEMBERS_MISSING | |
                    OLD OLD ISOLATED | | MEMBERS_MISSING | |
                    OLD OLD BLANK | | MEMBERS_MISSING | Stop3 Stop3 SetAside3 Repair3 Start3 |
                    OLD OLD PENDING | | MEMBERS_MISSING | Stop3 Stop3 SetAside3 Repair3 Start3 |
                    OLD DOWN TIMEOUT | | PD_QUORUM_LOST | Start2 Start3 | Rerun
                    OLD DOWN TIMEOUT | 23 | PD_QUORUM_LOST | Stop2 Stop3 Force1 |
                    OLD DOWN HUNG | 23 | PD_QUORUM_LOST | |
                    OLD DOWN FIREWALLED | 23 | PD_QUORUM_LOST | |
                    OLD DOWN INSPECTED:51 | 23 | PD_QUORUM_LOST | Stop1 Stop2 Force3 Start3 |
                    OLD DOWN DOWN DOWN TIMEOUT | 234 | PD_QUORUM_LOST | Start5 | Rerun
                    ISOLATED ISOLATED DOWN | 3 | NO_LEADER | |
                    OLD BLANK DOWN | | PD_QUORUM_LOST | Stop2 Start3 | Rerun
                    DOWN EMPTY EMPTY | | MEMBERS_MISSING | Start1 |
                    OLD EMPTY EMPTY | | PD_QUORUM_LOST | | Rerun
                    OLD EMPTY EMPTY | 23 | PD_QUORUM_LOST | Stop2 Stop3 SetAside2 SetAside3 Force1 |
                    PENDING EMPTY EMPTY | | PD_QUORUM_LOST | | Rerun
                    OLD OTHER OTHER | 23 | MEMBERS_MISSING | |
                    OLD RESTORED RESTORED | 23 | MEMBERS_MISSING | \
                        Stop1 Stop1 SetAside1 Repair1 Start1 |
                    OLD PENDING DOWN | 3 | NO_LEADER | |
                    OLD OLD FORCED | | MEMBERS_MISSING | |
                    OLD DOWN FORCED | | MEMBERS_MISSING | Stop1 |
                    OLD DOWN FORCED:INSPECTED | | PD_QUORUM_LOST | Stop1 Start3 | Rerun
                    MOVED MOVED MOVED | | NO_LEADER | UpdateUrls |
                    OLD OLD MOVED | | MEMBERS_MISSING | UpdateUrls |
                    LEGACY:MOVED LEGACY:MOVED LEGACY:DOWN | | NO_LEADER | |
                    LEGACY LEGACY:DOWN LEGACY:DOWN | 23 | PD_QUORUM_LOST | Stop2 Stop3 Force1 |
                    LEGACY RESTORED RESTORED | | MEMBERS_MISSING | \
                        Stop1 Stop1 SetAside1 Repair1 Start1 |
                    DOWN | | NO_MEMBER_RESPONDS | | Rerun
                    DOWN | b | NO_MEMBER_RESPONDS | Stop1 SetAside1 Restore1 Start1 |
                    TIMEOUT | b | NO_MEMBER_RESPONDS | | Rerun
                    TIMEOUT | 1b | NO_MEMBER_RESPONDS | Stop1 SetAside1 Restore1 Start1 |
                    HUNG | 1b | NO_MEMBER_RESPONDS | |
                    INSPECTED | b | NO_MEMBER_RESPONDS | Start1 | Rerun
                    EMPTY | | HEALTHY | |
                    EMPTY | b | PD_QUORUM_LOST | Stop1 SetAside1 Restore1 Start1 |
                    PENDING DOWN | b | PD_QUORUM_LOST | \
                        Stop1 Stop2 SetAside1 Restore1 SetAside2 Restore2 Start1 Start2 |
                    """)
    void advises(String hosts, String flags, String situation, String next, String otherwise) {
        Outage outage = Outage.parse(hosts);
        String given = flags == null ? "" : flags;
        List<String> lost = Outage.names(given.replace("b", ""));
        Plan plan = plan(outage.observe(), outage.options(lost, given.contains("b")));
        assertEquals(situation, plan.situation().name(), plan.raw());
        assertEquals(next == null ? "" : next, changes(plan, Plan.State.NEXT), plan.raw());
        assertEquals(
                otherwise == null ? "" : otherwise,
                changes(plan, Plan.State.OTHERWISE),
                plan.raw());
    }

    @Test
    void aProcessAtAnUnlistedAddressBlocksTheForce() {
        Outage outage = Outage.parse("OLD DOWN DOWN");
        for (Evidence evidence : Evidence.values()) {
            Observations seen = outage.observe();
            seen.silent().add(Outage.silence("http://10.0.9.9:2379", evidence));
            Plan plan = plan(seen, outage.options(Outage.names("23"), false));
            assertEquals(
                    evidence != Evidence.RUNNING,
                    changes(plan, Plan.State.NEXT).contains("Force"),
                    plan.raw());
            assertTrue(plan.raw().contains("10.0.9.9"), plan.raw());
        }
    }

    @Test
    void aCopyOnOtherHostsStopsNoMember() {
        Outage outage = Outage.parse("OLD DOWN DOWN");
        Observations seen = outage.observe();
        Host copy = new Host(9, Data.RESTORED, State.UP, 50);
        seen.members().addAll(new Outage(List.of(copy)).observe().members());
        Plan plan = plan(seen, RecoverOptions.NONE);
        assertTrue(plan.findings().contains(Plan.Finding.DECISION_NEEDED), plan.raw());
        assertEquals("", changes(plan, Plan.State.NEXT));
    }

    @ParameterizedTest
    @CsvSource({
        "LEGACY LEGACY UPGRADED:MOVED, pdctl member update pd3 --peer-urls http://10.0.2.3:2380",
        "LEGACY LEGACY LEGACY:MOVED, addresses of pd3 seem to have changed. If so",
        "LEGACY:MOVED LEGACY:MOVED, without a quorum. Start the members at the old",
        "LEGACY:MOVED UPGRADED:MOVED, without a quorum. Start the members at the old"
    })
    void doesNotAdviseUpdateAllForPdServer(String hosts, String expected) {
        String text = plan(Outage.parse(hosts).observe(), RecoverOptions.NONE).raw();
        assertTrue(text.replaceAll("\\s+", " ").contains(expected), text);
        assertFalse(text.contains("--all"), text);
    }

    /** The members run at their stored URLs, but pd1 has missed the update and dials the old. */
    @ParameterizedTest
    @CsvSource({"OLD:UP:10 OLD OLD", "OLD:ISOLATED:10 OLD OLD", "OLD:ISOLATED:10 OLD DOWN"})
    void updatesUrlsForAMemberThatMissedTheUpdate(String hosts) {
        Observations seen = Outage.parse(hosts).observe();
        Observed first = seen.members().get(0);
        MemberReport own = first.report();
        List<Listed> old = new ArrayList<>();
        for (Listed member : own.members()) {
            List<String> peerUrls = List.of("http://old" + member.id() + ":2380");
            old.add(new Listed(member.id(), member.name(), peerUrls, member.clientUrls(), false));
        }
        MemberReport lagging =
                new MemberReport(
                        own.source(), own.identity(), own.status(), false, old, null, null);
        seen.members().set(0, new Observed(lagging, first.log(), first.service(), false));

        Plan plan = plan(seen, RecoverOptions.NONE);
        assertEquals("UpdateUrls", changes(plan, Plan.State.NEXT), plan.raw());
    }

    /** A learner that does not know that it was a voter never requests its promotion. */
    @Test
    void offersToPromoteARejoinedMemberThatStaysALearner() {
        Observations seen = Outage.parse("OLD OLD OLD").observe();
        seen.members().replaceAll(VerdictTest::withPd3AsLearner);
        List<Unit> rejoin = List.of(new Unit("pd3", "10.0.1.3"));

        Plan plan = plan(seen, new RecoverOptions(List.of(), List.of(), rejoin, null, Map.of()));
        assertEquals("Promote3", changes(plan, Plan.State.OTHERWISE), plan.raw());
        assertTrue(plan.raw().contains("pdctl member promote pd3\n"), plan.raw());
        assertEquals(Plan.Situation.HEALTHY, plan(seen, RecoverOptions.NONE).situation());
    }

    /** Such a member keeps naming the leader, because a member without a vote never times out. */
    @ParameterizedTest
    @CsvSource({"DOWN BLANK", "DOWN BLANK BLANK"})
    void aJoiningMemberThatOnlyKnowsTheLeaderHasNoData(String hosts) {
        Observations seen = Outage.parse(hosts).observe();
        Status following = new Status(Role.FOLLOWER, "1", 3, 0, 0, List.of());
        seen.members()
                .replaceAll(one -> {
                    MemberReport own = one.report();
                    MemberReport report =
                            new MemberReport(
                                    own.source(),
                                    own.identity(),
                                    following,
                                    false,
                                    List.of(),
                                    null,
                                    null);
                    return new Observed(report, one.log(), one.service(), false);
                });

        Plan plan = plan(seen, RecoverOptions.NONE);
        assertEquals("Rerun", changes(plan, Plan.State.OTHERWISE), plan.raw());
        assertFalse(plan.findings().contains(Plan.Finding.DECISION_NEEDED), plan.raw());
    }

    @Test
    void warnsOfARestoredClusterWithoutStores() {
        Observations seen = Outage.parse("RESTORED RESTORED RESTORED").observe();
        assertFalse(plan(seen, RecoverOptions.NONE).raw().contains("has no stores"));
        seen.members()
                .replaceAll(one ->
                        new Observed(one.report(), one.log(), Observations.Service.EMPTY, false));
        assertTrue(plan(seen, RecoverOptions.NONE).raw().contains("has no stores"));
    }

    private static Observed withPd3AsLearner(Observed seen) {
        MemberReport own = seen.report();
        List<Listed> members = new ArrayList<>();
        for (Listed m : own.members()) {
            members.add(
                    new Listed(
                            m.id(),
                            m.name(),
                            m.peerUrls(),
                            m.clientUrls(),
                            m.name().equals("pd3")));
        }
        MemberReport report =
                new MemberReport(
                        own.source(), own.identity(), own.status(), false, members, null, null);
        return new Observed(report, seen.log(), seen.service(), false);
    }

    @Test
    @Tag("slow")
    void isSafeAndIndependentOfOrderInRandomOutages() {
        Set<Object> covered = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            Outage outage = randomOutage(random);
            boolean all = random.nextBoolean();
            List<String> lost =
                    outage.hosts().stream()
                            .filter(host -> !host.responds() || host.data() == Data.EMPTY)
                            .filter(host -> all || random.nextBoolean())
                            .map(Host::name)
                            .toList();
            RecoverOptions options = outage.options(lost, random.nextInt(3) == 0);
            Observations seen = outage.observe();
            Plan plan;
            try {
                plan = plan(seen, options);
            } catch (CtlException e) {
                assertEquals(ExitCode.USAGE, e.exit());
                assertTrue(e.getMessage().startsWith("invalid --lost"), e.getMessage());
                continue;
            }
            String context = "seed " + seed + ": " + outage + ", lost " + lost + "\n" + plan.raw();
            Collections.shuffle(seen.members(), random);
            Collections.shuffle(seen.silent(), random);
            assertEquals(
                    Json.compact(plan.tree()), Json.compact(plan(seen, options).tree()), context);
            for (Action action : actions(plan.steps())) {
                covered.add(action.getClass());
                assertTrue(isSafe(action, outage, lost), action + " in " + context);
            }
            covered.addAll(plan.findings());
            assertNamesWhatItMissed(outage, plan, context);
        }
        assertTrue(covered.containsAll(List.of(Plan.Finding.values())), covered.toString());
        assertTrue(
                covered.containsAll(
                        List.of(Action.Force.class, Action.Restore.class, Action.SetAside.class)),
                covered.toString());
    }

    /** Mixes at most three kinds of data, so that quorums are common. No member is damaged. */
    static Outage randomOutage(Random random) {
        Data original = Data.values()[random.nextInt(3)];
        List<Data> later = List.of(Data.values()).subList(3, Data.values().length);
        Data second = later.get(random.nextInt(later.size()));
        Data third = later.get(random.nextInt(later.size()));
        List<Data> kinds = List.of(original, original, second, second, third);
        int mixed = 1 + random.nextInt(kinds.size());
        double up = random.nextDouble();
        List<Host> hosts = new ArrayList<>();
        for (int count = random.nextBoolean() ? 3 : 5; hosts.size() < count; ) {
            Data drawn = kinds.get(random.nextInt(mixed));
            boolean repeated =
                    drawn == Data.FORCED && hosts.stream().anyMatch(h -> h.data() == drawn);
            State state =
                    random.nextDouble() < up
                            ? State.UP
                            : State.values()[random.nextInt(State.DAMAGED.ordinal())];
            hosts.add(
                    new Host(
                            hosts.size() + 1,
                            repeated ? original : drawn,
                            state,
                            50 + random.nextInt(3)));
        }
        return new Outage(hosts);
    }

    private static boolean isSafe(Action action, Outage outage, List<String> lost) {
        List<Host> hosts = outage.hosts();
        if (action instanceof Action.Stop stop) {
            Host host = outage.host(stop.unit());
            return !(outage.serves(host) && host.data().hasStores());
        } else if (action instanceof Action.SetAside aside) {
            return hasBetterCopy(outage.host(aside.unit()), outage);
        } else if (action instanceof Action.Repair repair) {
            return hasBetterCopy(outage.host(repair.unit()), outage)
                    && hosts.stream().anyMatch(outage::serves);
        } else if (action instanceof Action.Force force) {
            Host survivor = outage.host(force.unit());
            return survivor.seen()
                    && hosts.stream().allMatch(other -> allowsForce(other, survivor, outage, lost));
        } else if (action instanceof Action.Restore) {
            return hosts.stream().allMatch(host -> allowsRestore(host, lost));
        }
        return true;
    }

    /** Returns whether the host's data, as far as it was seen, lives on in a serving cluster. */
    private static boolean hasBetterCopy(Host host, Outage outage) {
        return !host.seen()
                || !host.data().hasStores()
                || outage.hosts().stream()
                        .filter(outage::serves)
                        .anyMatch(h -> h.data() == host.data() || succeeds(h.data(), host.data()));
    }

    private static boolean succeeds(Data later, Data earlier) {
        boolean original = earlier.isOriginal();
        return later == Data.RESTORED && original
                || later == Data.FORCED && (original || earlier == Data.RESTORED);
    }

    private static boolean allowsForce(
            Host other, Host survivor, Outage outage, List<String> lost) {
        if (other.state() == State.HUNG || other.state() == State.FIREWALLED) {
            return false;
        } else if (!other.seen()) {
            return lost.contains(other.name()) || survivor.data() == Data.FORCED;
        } else if (other.data() == survivor.data()) {
            return other.lastIndex() <= survivor.lastIndex() && !outage.serves(other);
        }
        return !other.data().hasStores()
                || succeeds(survivor.data(), other.data()) && !outage.serves(other);
    }

    private static boolean allowsRestore(Host host, List<String> lost) {
        return switch (host.state()) {
            case UP, ISOLATED, MOVED, INSPECTED, DAMAGED -> !host.data().hasStores();
            case DOWN -> true;
            case TIMEOUT -> lost.contains(host.name());
            case HUNG, FIREWALLED -> false;
        };
    }

    private static void assertNamesWhatItMissed(Outage outage, Plan plan, String context) {
        String warnings = Json.compact(Trees.field(plan.tree(), "warnings"));
        String members = Json.compact(Trees.field(plan.tree(), "members"));
        for (Host host : outage.hosts()) {
            boolean named =
                    (warnings + members).contains("10.0.1." + host.number())
                            || members.contains('"' + host.name() + '"');
            assertTrue(host.seen() || named, host + " is not named in " + context);
        }
        if (outage.hosts().stream().anyMatch(h -> outage.serves(h) && h.data().hasStores())) {
            assertFalse(
                    plan.situation().compareTo(Plan.Situation.NO_LEADER) >= 0,
                    "a serving cluster is overlooked in " + context);
        }
    }
}
