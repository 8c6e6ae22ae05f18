package org.pdtoolkit.ctl.command.config;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.preview.Effect;
import org.pdtoolkit.units.Located;

/** The differences between a settings file and the cluster, and the requests that remove them. */
final class SettingsPlan {
    /**
     * The order of the requests. Limits and stopped schedulers come before changes that move data.
     * A label exists before a setting or rule needs it, and is removed only afterwards.
     */
    enum Stage {
        SETTINGS,
        STOP_SCHEDULERS,
        STORE_LIMITS,
        ALLOW_ANY_LABEL,
        LABELS,
        /** Rules that add replicas must exist before max-replicas is lowered. */
        EARLY_RULES,
        /** PD changes replication settings only while the default rule equals them. */
        RESET_DEFAULT_RULE,
        REPLICATION,
        /** With strictly-match-label, a store's labels must equal the new location-labels. */
        STRICT_LABELS,
        ENABLE_RULES,
        RULES,
        REMOVE_LABELS,
        DEPENDENT_SETTINGS,
        START_SCHEDULERS,
        RESUME_SCHEDULING,
        /** A priority may move the leadership, which would interrupt the other steps. */
        PRIORITIES
    }

    /** A difference, with the value in the file that asks for it. */
    record Change(Effect effect, Located source) {
        Change(String name, Object before, Object after, Located source) {
            this(new Effect(name, before, after), source);
        }
    }

    /**
     * One request, which the server applies as a whole.
     *
     * @param independent whether the server would accept the request before the earlier steps
     */
    record Step(Stage stage, Request request, List<Change> changes, boolean independent) {
        List<Effect> effects() {
            return changes.stream().map(Change::effect).toList();
        }
    }

    private final SettingsFile file;
    private final boolean complete;
    private final boolean prune;
    private final List<Step> steps = new ArrayList<>();
    private final List<Effect> extras = new ArrayList<>();
    private final List<CtlException> obstacles = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /**
     * Compares a file with the cluster. Mistakes are recorded in the file.
     *
     * @param prune whether to delete what a complete file lacks
     * @param otherCluster whether the file may come from another cluster
     */
    SettingsPlan(SettingsFile file, LiveSettings live, boolean prune, boolean otherCluster) {
        this.file = file;
        this.prune = prune;
        Map<String, Located> root = file.root();
        complete =
                Boolean.TRUE.equals(
                        file.typed(root.get(SettingsFile.COMPLETE), "complete", ValueType.SWITCH));
        Located origin = root.get(SettingsFile.CLUSTER_ID);
        Object id = file.typed(origin, SettingsFile.CLUSTER_ID, ValueType.TEXT);
        if (id != null && !id.equals(live.clusterId()) && !otherCluster) {
            throw refusal(
                    origin,
                    "the file is for cluster " + id + ", but this is cluster " + live.clusterId(),
                    "check the address, or pass --other-cluster to use the file here");
        }
        if (prune && !complete) {
            throw CtlException.usage(
                    "--prune needs a file that lists everything to keep",
                    "start from 'pdctl config export', whose files say 'complete: true'");
        }
        SettingChanges settings = new SettingChanges(file, live, this);
        StoreChanges stores = new StoreChanges(file, live, this, settings, otherCluster);
        new PlacementChanges(file, live, this, settings, stores).plan();
        new SchedulerChanges(file, live, this).addSteps();
        MemberChanges.plan(file, live.members(), this, otherCluster);
        steps.sort(Comparator.comparing(Step::stage));
    }

    /** Returns whether the file claims to list everything in the sections that it has. */
    boolean complete() {
        return complete;
    }

    /**
     * Handles an object that the cluster has and the file does not name.
     *
     * @return whether the caller must delete the object
     */
    boolean prunes(String name, Object value) {
        if (complete && !prune) {
            extras.add(new Effect(name, value, null));
        }
        return prune;
    }

    /** Adds a POST request, unless it has no changes. */
    void post(Stage stage, Route<?> route, Object body, List<Change> changes, boolean independent) {
        add(stage, route, Json.compact(body), changes, independent);
    }

    void delete(Stage stage, Route<?> route, Change change) {
        add(stage, route, null, List.of(change), true);
    }

    private void add(
            Stage stage, Route<?> route, String body, List<Change> changes, boolean independent) {
        if (!changes.isEmpty()) {
            String more = changes.size() == 1 ? "" : " and " + (changes.size() - 1) + " more";
            String what = "change " + changes.get(0).effect().name() + more;
            steps.add(new Step(stage, new Request(what, route, body), changes, independent));
        }
    }

    /** Returns whether a step of one of these stages has been planned. */
    boolean has(Stage... stages) {
        return steps.stream().anyMatch(step -> List.of(stages).contains(step.stage()));
    }

    /** Records why a correct file cannot be applied to the cluster in its present state. */
    void obstacle(Located at, String message, String hint) {
        obstacles.add(refusal(at, message, hint));
    }

    private CtlException refusal(Located at, String message, String hint) {
        String placed = file.source().error(at, message, hint).getMessage();
        return CtlException.refused(placed, hint);
    }

    void note(String text) {
        notes.add(text);
    }

    List<Step> steps() {
        return steps;
    }

    /** Returns the differences, without the steps that only prepare another. */
    List<Effect> differences() {
        return steps.stream()
                .filter(step -> step.stage() != Stage.RESET_DEFAULT_RULE)
                .flatMap(step -> step.effects().stream())
                .toList();
    }

    /** Returns what a complete file lacks, and is left alone without {@code --prune}. */
    List<Effect> extras() {
        return extras;
    }

    List<CtlException> obstacles() {
        return obstacles;
    }

    List<String> notes() {
        return notes;
    }
}
