package org.pdtoolkit.ctl.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.AdminApi.RecoveryStage;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.render.ResponseView;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.ctl.text.Words;
import org.pdtoolkit.ctl.tidb.TableNames;

/**
 * The stages of the latest unsafe recovery. The table counts each store's actions; the JSON lists
 * them.
 *
 * @param raw the response of {@link #PATH}
 */
public record RecoveryProgress(String raw, TableNames names) implements TableView, ResponseView {

    public enum State {
        NONE,
        RUNNING,
        FINISHED,
        FAILED
    }

    public RecoveryProgress(String raw) {
        this(raw, TableNames.NONE);
    }

    private List<RecoveryStage> stages() {
        return Json.read(AdminApi.RECOVERY, raw);
    }

    public State state() {
        if (stages().isEmpty() || find("no on-going recovery").isPresent()) {
            return State.NONE;
        }
        if (find("unsafe recovery failed").isPresent()) {
            return State.FAILED;
        }
        return find("unsafe recovery finished").isPresent() ? State.FINISHED : State.RUNNING;
    }

    /** Returns the reason for a failure, or else the description of the last stage. */
    public String latest() {
        List<RecoveryStage> stages = stages();
        return find("unsafe recovery failed")
                .orElse(stages.isEmpty() ? "" : stages.getLast().info());
    }

    /** Ignores case, which differs between versions of PD. */
    private Optional<String> find(String prefix) {
        return stages().stream()
                .map(stage -> stage.info())
                .filter(info -> info.toLowerCase(Locale.ROOT).startsWith(prefix))
                .findFirst();
    }

    @Override
    public Table table() {
        List<List<String>> rows = new ArrayList<>();
        for (RecoveryStage stage : stages()) {
            List<String> details = new ArrayList<>();
            stage.actions()
                    .forEach((store, actions) ->
                            details.add(
                                    store
                                            + ": "
                                            + Words.count(
                                                    actions == null ? 0 : actions.size(),
                                                    "action")));
            details.addAll(stage.details());
            details.replaceAll(
                    one -> one.startsWith("affected table ids:") ? names.tableIds(one) : one);
            String time = stage.time().replaceFirst(".* (\\d\\d:\\d\\d:\\d\\d).*", "$1");
            String info =
                    stage.info().replaceFirst("^Unsafe recovery (?:enters (.*) stage$)?", "$1");
            rows.add(List.of(time, info, details.isEmpty() ? "" : details.get(0)));
            details.stream().skip(1).forEach(detail -> rows.add(List.of("", "", detail)));
        }
        return new Table(List.of("TIME", "STAGE", "DETAILS"), rows);
    }
}
