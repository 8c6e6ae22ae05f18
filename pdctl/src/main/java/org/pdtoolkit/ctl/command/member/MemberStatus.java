package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.model.MemberRaft;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/** {@code member status}: each member's own Raft state. */
record MemberStatus(List<MemberRaft> members) implements TableView {
    private record Field(String json, String heading, Function<MemberRaft, Object> value) {}

    private static final List<Field> FIELDS =
            List.of(
                    new Field("name", "NAME", MemberRaft::name),
                    new Field("role", "ROLE", MemberRaft::role),
                    new Field("term", "TERM", MemberRaft::term),
                    new Field("vote", "VOTE", MemberRaft::vote),
                    new Field("raft_leader", "LEADER", MemberRaft::raftLeader),
                    new Field("last_contact_ms", "CONTACT (MS)", MemberRaft::contactMillis),
                    new Field("last_index", "LAST INDEX", MemberRaft::lastIndex),
                    new Field("commit_index", "COMMITTED", MemberRaft::commitIndex),
                    new Field("applied_index", "APPLIED", MemberRaft::appliedIndex),
                    new Field("snapshot_index", "SNAPSHOT", MemberRaft::snapshotIndex),
                    new Field("storage", "STORAGE", MemberRaft::storage),
                    new Field("has_regions", "HAS REGIONS", MemberRaft::hasRegions),
                    new Field("region_count", "REGIONS", MemberRaft::regionCount));

    static CommandNode node() {
        return CommandNode.command("status", "Shows each member's Raft state.", MemberStatus::show)
                .collectedWithoutLeader()
                .schema("member status")
                .about(
                        "Asks each member directly, so it works without a quorum. CONTACT is the"
                                + " time since the member last heard from a leader. SNAPSHOT is"
                                + " the last index that is no longer in its log. A member gets the"
                                + " leadership by a transfer only if it has the regions.",
                        "pd-server reports only the role, term, leader, commit index and applied"
                                + " index.")
                .example("pdctl member status", "pdctl watch 1 member status");
    }

    private static void show(Invocation call) {
        Connection connection = call.settings().connection();
        List<MemberRaft> members = MemberRaft.readAll(connection, MemberStates.read(connection));
        call.show(new MemberStatus(members));
        members.stream()
                .filter(member -> !member.problem().isEmpty())
                .forEach(member -> call.note(member.name() + ": " + member.problem()));
    }

    @Override
    public Object tree() {
        List<Map<String, Object>> records = new ArrayList<>();
        for (MemberRaft member : members) {
            Map<String, Object> record = new LinkedHashMap<>();
            FIELDS.forEach(field -> record.put(field.json(), field.value().apply(member)));
            record.put("problem", member.problem());
            records.add(record);
        }
        return records;
    }

    @Override
    public Table table() {
        return new Table(
                FIELDS.stream().map(Field::heading).toList(),
                members.stream()
                        .map(member -> FIELDS.stream().map(field -> cell(field, member)).toList())
                        .toList());
    }

    /** Shows a column per member, because there are more fields than members. */
    @Override
    public String render(Screen screen, Colors paint) {
        List<List<String>> rows = new ArrayList<>();
        for (Field field : FIELDS) {
            if (members.stream().anyMatch(member -> field.value().apply(member) != null)) {
                List<String> row = new ArrayList<>(List.of(field.heading()));
                members.forEach(member -> row.add(cell(field, member)));
                rows.add(row);
            }
        }
        return new Table(rows.get(0), rows.subList(1, rows.size())).text(screen.columns(), paint);
    }

    private static String cell(Field field, MemberRaft member) {
        Object value = field.value().apply(member);
        if (value instanceof Boolean yes) {
            return yes ? "yes" : "no";
        }
        return value == null || value.equals("") ? "-" : value.toString();
    }
}
