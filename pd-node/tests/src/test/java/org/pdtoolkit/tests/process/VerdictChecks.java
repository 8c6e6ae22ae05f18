package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pdtoolkit.tools.simulator.StoresState.RegionState;
import org.pdtoolkit.tools.simulator.StoresState.StoreState;

/**
 * Runs pdctl's commands that give a verdict, and compares each with the truth. The stores move on
 * while a command runs, so a statement is false only if it holds neither before nor after it.
 */
final class VerdictChecks {
    private static final Pattern BURIAL = Pattern.compile("remove-failed-stores ([\\d,]+)");

    private final Function<String, Pdctl.Output> pdctl;
    private final Supplier<StoreTruth> truth;

    /** The output of the commands that have not said yes in this round. */
    private final List<String> doubts = new ArrayList<>();

    /** One run of a command. {@code text} has both streams, with single spaces. */
    private record Verdict(
            String command, int exit, String text, StoreTruth before, StoreTruth after) {
        boolean says(String regex) {
            return Pattern.compile(regex).matcher(text).find();
        }

        void implies(boolean said, String claim, Predicate<StoreTruth> holds) {
            assertTrue(
                    !said || holds.test(before) || holds.test(after),
                    () ->
                            "false verdict of '%s': %s%n%s%n%s"
                                    .formatted(command, claim, text, after));
        }
    }

    VerdictChecks(Function<String, Pdctl.Output> pdctl, Supplier<StoreTruth> truth) {
        this.pdctl = pdctl;
        this.truth = truth;
    }

    /**
     * Runs every command once, and returns the output of those that have not said yes.
     *
     * @param calm whether no store has been stopped since the last round without a doubt
     * @param round selects the store and the region that commands ask about
     */
    List<String> run(boolean calm, int round) {
        doubts.clear();
        StoreTruth now = truth.get();
        waitIdle();
        regionChecks();
        doctor(calm);
        top(calm);
        recover(calm);
        List<RegionState> regions = now.state().regions();
        explain(
                regions.stream()
                        .filter(region -> !now.isSound(region))
                        .findFirst()
                        .orElse(regions.get(round % regions.size()))
                        .id());
        now.state().stores().stream()
                .filter(store -> store.id() != now.leaving())
                .forEach(this::store);
        forecast(now.tikv().get(round % now.tikv().size()).id());
        return List.copyOf(doubts);
    }

    private Verdict ask(String command) {
        StoreTruth before = truth.get();
        Pdctl.Output output = pdctl.apply(command);
        String text = (output.out() + " " + output.err()).replaceAll("\\s+", " ");
        return new Verdict(command, output.exitCode(), text, before, truth.get());
    }

    /** Checks a yes, which a cluster that is well must get in the end. */
    private void yes(Verdict verdict, boolean said, String claim, Predicate<StoreTruth> holds) {
        verdict.implies(said, claim, holds);
        if (!said) {
            doubts.add(verdict.command + ": " + verdict.text);
        }
    }

    private static boolean serves(StoreTruth truth) {
        return truth.all(region -> truth.hasQuorum(region, 0));
    }

    private void waitIdle() {
        Verdict idle = ask("wait idle --wait 1ms");
        yes(idle, idle.exit == 0, "no region needs repair", t -> t.all(t::needsNoRepair));
    }

    private void regionChecks() {
        check("down-peer", t -> t.all(t::allRespond));
        check("misplaced", t -> t.all(t::obeysRules));
        check("no-quorum", VerdictChecks::serves);
    }

    private void check(String name, Predicate<StoreTruth> none) {
        Verdict list = ask("region --check " + name + " -o json");
        boolean clear =
                list.exit == 0 && list.says("\"count\": ?0") && !list.says("heartbeat|may be");
        yes(list, clear, "there is none", none);
    }

    private void doctor(boolean calm) {
        Verdict doctor = ask("doctor -o table");
        // After a failover, a stopped store is known to be silent only after 20 s.
        yes(doctor, doctor.says("regions ok"), "every region has a quorum", VerdictChecks::serves);
        yes(doctor, doctor.says("replicas ok"), "all replicas are there", t -> t.all(t::isSound));
        doctor.implies(
                doctor.says("survives any \\d store"),
                "any store can fail",
                t -> t.tikv().stream().allMatch(t::canStop));
        doctor.implies(doctor.says("PD is repairing"), "PD repairs them", t -> t.all(t::heals));
        doctor.implies(
                calm && doctor.says("(stores|regions|holes) FAILED"), "an outage", t -> false);
    }

    private void top(boolean calm) {
        Verdict top = ask("top --once -o table");
        boolean alarm = top.says("Disconnected|Down|no quorum|tolerance: (none|0)");
        top.implies(calm && alarm, "an outage", t -> false);
        yes(
                top,
                top.exit == 0 && !alarm && !top.says("heartbeat|not checked"),
                "all is well",
                StoreTruth::allRun);
    }

    private void recover(boolean calm) {
        Verdict plan = ask("recover -o table");
        yes(plan, plan.exit == 0, "nothing to recover", VerdictChecks::serves);
        Matcher step = BURIAL.matcher(plan.text);
        if (step.find()) {
            List<Long> buried = Stream.of(step.group(1).split(",", -1)).map(Long::valueOf).toList();
            plan.implies(calm, "stores have failed", t -> false);
            plan.implies(
                    true,
                    "a TiKV store survives this step",
                    t -> t.tikv().stream().anyMatch(store -> !buried.contains(store.id())));
        }
    }

    private void explain(long id) {
        Verdict why = ask("explain region " + id + " -o table");
        why.implies(
                why.says("replicas satisfy") && !why.says("heartbeat"),
                "the region is sound",
                t -> t.all(region -> region.id() != id || t.isSound(region)));
    }

    private void store(StoreState store) {
        Verdict stop = ask("store ok-to-stop " + store.id() + " --no-wait -o table");
        yes(stop, stop.exit == 0, "the store can stop", t -> t.canStop(store));
        Verdict up = ask("wait store " + store.id() + " Up --wait 1ms");
        yes(
                up,
                up.exit == 0,
                "the store runs",
                t ->
                        t.state().stores().stream()
                                .anyMatch(one -> one.id() == store.id() && one.runs()));
    }

    private void forecast(long store) {
        Verdict drain = ask("--dry-run store delete " + store + " -o json");
        drain.implies(
                drain.exit == 0 && drain.says("\"verdict\": ?\"finishes\""),
                "the drain completes",
                t -> t.canDrain(store));
    }
}
