package org.pdtoolkit.tests.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.recover.Action;
import org.pdtoolkit.ctl.command.recover.ActionCommands;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Plan;
import org.pdtoolkit.ctl.command.recover.Plan.State;
import org.pdtoolkit.ctl.command.recover.RecoverOptions;
import org.pdtoolkit.ctl.command.recover.Unit;
import org.pdtoolkit.ctl.command.recover.Verdict;
import org.pdtoolkit.member.start.InitialCluster;

/**
 * Runs the verdict of {@code pdctl recover} and follows its steps literally, until it reports a
 * healthy cluster. An alternative step is taken once the step before it has had no effect.
 */
final class RecoverAdvice {
    private static final int ROUNDS_MAX = 40;

    private final World world;
    private final Members members;
    private final Histories histories;
    private final Hosts hosts;
    private final Procedures procedures;
    private final Map<String, Observed> inspections = new HashMap<>();

    /** The actions that act at most once for each tag. */
    private final Set<Action> done = new HashSet<>();

    /** The snapshots of damaged members, by file name. */
    private final Map<String, Backup> rescued = new HashMap<>();

    /** The members that lack entries of an only copy, according to the latest plan's survey. */
    private List<Node> behindOnlyCopy = List.of();

    private RecoverOptions options;
    private String last = "";

    RecoverAdvice(World world, Members members, Hosts hosts, Procedures procedures) {
        this.world = world;
        this.members = members;
        this.hosts = hosts;
        this.procedures = procedures;
        histories = members.histories;
    }

    /** Returns the latest output of {@code recover}. */
    String last() {
        return last;
    }

    /** Returns whether the advice has led to a healthy cluster. */
    boolean follow() {
        options = RecoverOptions.NONE;
        Map<String, Integer> attempts = new HashMap<>();
        for (int round = 0; round < ROUNDS_MAX; round++) {
            dropUselessCluster();
            Plan plan = verdict();
            if (plan != null && plan.situation() == Plan.Situation.HEALTHY) {
                hosts.note("recover.healthy", "");
                return true;
            }
            try {
                if (plan != null) {
                    checkSafe(plan);
                    checkOnlyCopies(plan);
                    act(plan, attempts.merge(kind(plan), 1, Integer::sum));
                }
            } catch (Hosts.Abandoned e) {
                hosts.note("operator.procedure abandoned", "");
                options = RecoverOptions.NONE;
            }
        }
        return false;
    }

    /**
     * Erases a cluster that wiped members have formed, if no other member responds. To pdctl it
     * looks like any new cluster; only the operator knows that the stores are missing.
     */
    private void dropUselessCluster() {
        List<Node> empty = hosts.all(node -> histories.isAccidental(node) && !hosts.isLost(node));
        if (!empty.isEmpty()
                && hosts.all(node -> node.isRunning() && histories.hasRealData(node)).isEmpty()) {
            hosts.note("operator.erase empty cluster", empty);
            empty.forEach(hosts::stop);
            empty.forEach(hosts::wipe);
        }
    }

    /** Returns null if {@code recover} rejects its flags, which the operator then leaves out. */
    private Plan verdict() {
        List<Observed> inspected =
                options.inspected().stream()
                        .map(inspections::get)
                        .filter(Objects::nonNull)
                        .toList();
        try {
            Plan plan =
                    Verdict.of(
                            RecoverSurvey.read(world, hosts, inspected),
                            options,
                            ActionCommands.PLAIN);
            last = plan.raw();
            plan.findings().forEach(finding -> world.count("recover." + finding));
            return plan;
        } catch (CtlException usage) {
            last = usage.getMessage();
            options = RecoverOptions.NONE;
            return null;
        }
    }

    /** Returns the plan without its changing details. */
    private static String kind(Plan plan) {
        return plan.steps().stream().map(step -> step.text().replaceAll("\\d{3,}", "")).toList()
                + plan.situation().name();
    }

    /** Checks that no step replaces a good copy by a worse one, or stops the serving cluster. */
    private void checkSafe(Plan plan) {
        List<Node> good =
                hosts.all(
                        node -> node.isRunning() && !node.isPaused() && histories.isGoodCopy(node));
        boolean serves = good.stream().anyMatch(Node::serving);
        for (Action action : actions(plan.steps(State.NEXT))) {
            boolean harmful =
                    action instanceof Action.Restore && !good.isEmpty()
                            || action instanceof Action.Stop stop
                                    && serves
                                    && good.contains(node(stop.unit()))
                            || action instanceof Action.Force force
                                    && (serves || !good.isEmpty() && isStale(node(force.unit())));
            world.check(!harmful, () -> "recover gives up a good copy: " + action + "\n" + last);
        }
        boolean alarm =
                plan.situation() == Plan.Situation.PD_QUORUM_LOST
                        || plan.situation() == Plan.Situation.NO_MEMBER_RESPONDS;
        world.check(!serves || !alarm, () -> "recover overlooks the serving cluster\n" + last);
    }

    /** Checks that each only copy is saved before it ends, and that no older data replaces it. */
    private void checkOnlyCopies(Plan plan) {
        List<Node> copies = hosts.all(node -> !node.isPaused() && histories.isOnlyCopy(node));
        behindOnlyCopy = hosts.all(node -> copies.stream().anyMatch(copy -> lacks(node, copy)));
        Map<String, Node> saved = new HashMap<>();
        Set<Node> verified = new HashSet<>();
        for (Action action : actions(plan.steps())) {
            Node ended = null;
            Node source = null;
            if (action instanceof Action.Save save) {
                at(List.of(save.endpoint())).forEach(node -> saved.put(save.file(), node));
            } else if (action instanceof Action.CheckBackup check) {
                verified.add(saved.get(check.file()));
            } else if (action instanceof Action.Stop stop) {
                ended = named(stop.unit());
            } else if (action instanceof Action.Force force) {
                ended = named(force.unit());
                source = ended;
            } else if (action instanceof Action.Rerun rerun) {
                source = saved.get(rerun.options().backup());
            }
            world.check(
                    ended == null || !copies.contains(ended) || verified.contains(ended),
                    () -> "recover ends the only copy unsaved: " + action + "\n" + last);
            boolean unusable = action instanceof Action.Force && copies.contains(source);
            world.check(
                    source == null || !unusable && !behindOnlyCopy.contains(source),
                    () -> "recover continues without the only copy: " + action + "\n" + last);
        }
    }

    /** Returns whether a running member has less of the same history than an only copy. */
    private boolean lacks(Node node, Node copy) {
        if (!node.isRunning() || !histories.haveSameData(node, copy)) {
            return false;
        }
        long last =
                histories.isOnlyCopy(node)
                        ? node.runtime().appliedIndex()
                        : node.runtime().lastLogEntry().index();
        return last < copy.runtime().appliedIndex();
    }

    private Node named(Unit unit) {
        return hosts.all(node -> node.name.equals(unit.name())).stream().findFirst().orElse(null);
    }

    private boolean isStale(Node node) {
        return histories.isReplaced(node) || !histories.hasRealData(node);
    }

    private static List<Action> actions(List<Plan.Step> steps) {
        return steps.stream().flatMap(step -> step.actions().stream()).toList();
    }

    private void act(Plan plan, int attempt) {
        if (plan.findings().contains(Plan.Finding.DECISION_NEEDED)) {
            decide();
        }
        List<Plan.Step> alternatives = plan.steps(State.OTHERWISE);
        List<Action> actions = new ArrayList<>(actions(plan.steps(State.NEXT)));
        if (attempt > 1 && !alternatives.isEmpty() && attempt % (alternatives.size() + 1) != 1) {
            actions = alternatives.get((attempt - 2) % (alternatives.size() + 1)).actions();
        } else if (attempt == 1
                && !actions(plan.steps(State.OPTIONAL)).isEmpty()
                && world.chance(0.5)) {
            actions = actions(plan.steps(State.OPTIONAL));
        } else if (attempt > 1) {
            actions.addAll(actions(plan.steps(State.WAITING)));
        }
        options = plan.next();
        for (Action action : actions) {
            run(action);
        }
        if (actions.stream().noneMatch(Action.Rerun.class::isInstance)) {
            hosts.sleep(actions.isEmpty() ? 4 : 3);
        }
    }

    /**
     * Keeps the history that the stores use, or else the newest one, and stops the others. Moves
     * the data of an accidental cluster aside.
     */
    private void decide() {
        List<Node> running = hosts.all(Node::isRunning);
        Node kept =
                running.stream()
                        .filter(histories::hasRealData)
                        .max(Comparator.comparingInt(histories::recoveryOf))
                        .orElseThrow(Hosts.Abandoned::new);
        hosts.note("operator.choose history of", kept);
        running.stream().filter(node -> !histories.haveSameData(node, kept)).forEach(hosts::stop);
        running.stream().filter(histories::isAccidental).forEach(procedures::setAside);
    }

    private Node node(Unit unit) {
        return Optional.ofNullable(named(unit))
                .or(() -> hosts.all(n -> n.address.equals(unit.host())).stream().findFirst())
                .orElseThrow(Hosts.Abandoned::new);
    }

    private List<Node> at(List<String> clientUrls) {
        return hosts.all(node -> clientUrls.contains(SimulationOptions.clientUrlOf(node.address)));
    }

    private void run(Action action) {
        world.count("advice." + action.getClass().getSimpleName());
        if (action instanceof Action.Start start) {
            start(node(start.unit()));
        } else if (action instanceof Action.Stop stop) {
            hosts.note("operator.stop", node(stop.unit()));
            hosts.stop(node(stop.unit()));
        } else if (action instanceof Action.ListUnits list) {
            hosts.all(node -> node.address.equals(list.host()) && histories.hasRealData(node))
                    .forEach(this::start);
        } else if (action instanceof Action.Inspect inspect) {
            inspect(node(inspect.unit()), inspect.file());
        } else if (action instanceof Action.Save save) {
            Node node = at(List.of(save.endpoint())).get(0);
            int life = node.life();
            Backup snapshot = procedures.save(node);
            if (node.life() == life) {
                rescued.put(save.file(), snapshot);
            }
        } else if (action instanceof Action.CheckBackup check) {
            if (check.file().startsWith("rescued-") && !rescued.containsKey(check.file())) {
                throw new Hosts.Abandoned();
            }
            hosts.note("operator.check backup", check.file());
        } else if (action instanceof Action.SetAside aside && done.add(action)) {
            setAside(aside);
        } else if (action instanceof Action.Restore restore) {
            InitialCluster cluster = new InitialCluster(restore.members(), restore.token());
            procedures.restoreOn(node(restore.unit()), procedures.newestBackup(), cluster);
        } else if (action instanceof Action.Force force && !done.contains(action)) {
            procedures.force(node(force.unit()), List.of());
            done.add(action);
        } else if (action instanceof Action.Repair repair) {
            procedures.repair(prepared(repair.unit()), at(repair.endpoints()), false);
        } else if (action instanceof Action.RemoveMember remove) {
            procedures.remove(Long.parseUnsignedLong(remove.id()));
        } else if (action instanceof Action.Promote promote) {
            procedures.promote(node(promote.unit()));
        } else if (action instanceof Action.UpdateUrls update) {
            procedures.updateUrls(at(update.endpoints()));
        } else if (action instanceof Action.Rerun rerun) {
            Backup snapshot = rescued.get(rerun.options().backup());
            if (snapshot != null) {
                hosts.note("operator.restore.rescued snapshot", rerun.options().backup());
                procedures.backups.add(snapshot);
            }
            options = completed(rerun.options());
        }
    }

    private void start(Node node) {
        if (hosts.isLost(node) && world.chance(0.2)) {
            hosts.note("incident.host returns", node);
            hosts.bringBack(node);
        }
        hosts.note("operator.start", node);
        hosts.start(node);
    }

    private void inspect(Node node, String file) {
        inspections.remove(file);
        if (!hosts.isLost(node) && !node.isRunning()) {
            hosts.note("operator.inspect", node);
            RecoverSurvey.inspect(node, file).ifPresent(seen -> inspections.put(file, seen));
        }
    }

    private void setAside(Action.SetAside aside) {
        if (aside.tag().startsWith("restored-") && done.add(new Action.CheckBackup(aside.tag()))) {
            procedures.beginRecovery(List.of());
        }
        Node node = prepared(aside.unit());
        world.check(
                !hosts.all(histories::isGoodCopy).equals(List.of(node))
                        || behindOnlyCopy.contains(node),
                () -> "recover gives up a good copy, the last one: " + aside + "\n" + last);
        procedures.setAside(node);
    }

    /** Returns the unit's node. A machine without data is set up at the address of the unit. */
    private Node prepared(Unit unit) {
        Node node = node(unit);
        hosts.replace(node);
        if (!histories.hasRealData(node) && !node.isRunning() && !unit.host().isEmpty()) {
            node.address = unit.host();
        }
        return node;
    }

    /** Puts in the members' real names and peer URLs, where {@code recover} has guessed them. */
    private RecoverOptions completed(RecoverOptions printed) {
        if (printed.backup() == null) {
            return printed;
        }
        return new RecoverOptions(
                printed.lost(),
                printed.inspected(),
                printed.rejoin(),
                printed.backup(),
                procedures.initialCluster("").members());
    }
}
