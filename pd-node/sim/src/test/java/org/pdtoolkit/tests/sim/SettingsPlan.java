package org.pdtoolkit.tests.sim;

import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Chooses the settings with which each process of a run starts. Half of the runs keep the defaults.
 * In the others the administrator changes the settings, and a member gets them when it restarts.
 */
final class SettingsPlan {
    private final World world;
    private final UnaryOperator<MemberSettings> restriction;
    private boolean changing;
    private MemberSettings current;

    private SettingsPlan(
            World world,
            UnaryOperator<MemberSettings> restriction,
            boolean changing,
            MemberSettings first) {
        this.world = world;
        this.restriction = restriction;
        this.changing = changing;
        current = first;
    }

    /** Returns the plan of a scripted scenario. */
    static SettingsPlan fixed(World world, MemberSettings settings) {
        return new SettingsPlan(world, UnaryOperator.identity(), false, settings);
    }

    /**
     * @param restriction replaces the values that the clients of this simulation do not support
     */
    static SettingsPlan random(World world, UnaryOperator<MemberSettings> restriction) {
        SettingsPlan plan =
                new SettingsPlan(world, restriction, world.chance(0.5), MemberSettings.DEFAULTS);
        plan.change();
        return plan;
    }

    boolean isChanging() {
        return changing;
    }

    /** Draws the settings for the next starts, unless this run keeps its settings. */
    void change() {
        if (changing) {
            current = restriction.apply(MemberSettings.random(world));
        }
    }

    /** Starts all later processes with these settings. */
    void fix(MemberSettings settings) {
        changing = false;
        current = settings;
    }

    /**
     * Ends the changes, and restarts the members whose settings can prevent a recovery: a small
     * quota, a different choice of local TSO, or a shorter timeout without pre-vote. A member with
     * the latter and a stale log resets the others' election timers with each of its campaigns, as
     * in etcd.
     */
    void settle(List<Node> nodes) {
        fix(current.with(MemberSettings.NO_QUOTA, current.localTso()));
        boolean preVote =
                current.preVote() && nodes.stream().allMatch(node -> node.settings.preVote());
        for (Node node : nodes) {
            MemberSettings own = node.settings;
            boolean hinders =
                    own.quotaBytes() != current.quotaBytes()
                            || own.localTso() != current.localTso()
                            || (!preVote
                                    && !own.electionTimeout().equals(current.electionTimeout()));
            if (hinders && node.isRunning()) {
                node.kill();
                node.start();
            }
        }
    }

    /** Returns the settings for a process that starts now. */
    MemberSettings next() {
        if (changing && world.chance(0.03)) {
            change();
        }
        world.count(
                current.equals(MemberSettings.DEFAULTS)
                        ? "start.defaults"
                        : "start.other settings");
        return current;
    }
}
