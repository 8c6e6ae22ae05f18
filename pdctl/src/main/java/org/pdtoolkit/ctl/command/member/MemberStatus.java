package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/** {@code member status}: each member's own Raft state. */
record MemberStatus(List<Row> members) implements TableView {
    /** One member. A field is null if the member or its program does not report it. */
    @Doc("Each member's own Raft state. A field that the member does not report is null.")
    record Row(
            String name,
            String role,
            Long term,
            @Doc(type = "string, null") String vote,
            String raftLeader,
            Long lastContactMs,
            Long lastIndex,
            Long commitIndex,
            Long appliedIndex,
            Long snapshotIndex,
            @Doc(type = "string, null") String storage,
            Boolean hasRegions,
            Long regionCount,
            @Doc("why the member could not be read; otherwise empty") String problem) {
        static Row of(MemberStates states, Member member) {
            RaftApi.RaftState raft = member.raft();
            if (raft != null) {
                return new Row(
                        raft.name(),
                        raft.role(),
                        raft.term(),
                        raft.vote(),
                        raft.raftLeader(),
                        raft.lastContactMs(),
                        raft.lastIndex(),
                        raft.commitIndex(),
                        raft.appliedIndex(),
                        raft.snapshotIndex(),
                        raft.storage(),
                        raft.hasRegions(),
                        raft.regionCount(),
                        "");
            }
            boolean known = member.hasState();
            return new Row(
                    member.label(),
                    member.roleName(),
                    known ? member.term() : null,
                    null,
                    states.leaderOf(member),
                    null,
                    null,
                    known ? member.status().commitIndex() : null,
                    known ? member.status().appliedIndex() : null,
                    null,
                    null,
                    null,
                    null,
                    member.whyUnread());
        }
    }

    private record Field(String heading, Function<Row, Object> value) {}

    private static final List<Field> FIELDS =
            List.of(
                    new Field("NAME", Row::name),
                    new Field("ROLE", Row::role),
                    new Field("TERM", Row::term),
                    new Field("VOTE", Row::vote),
                    new Field("LEADER", Row::raftLeader),
                    new Field("CONTACT (MS)", Row::lastContactMs),
                    new Field("LAST INDEX", Row::lastIndex),
                    new Field("COMMITTED", Row::commitIndex),
                    new Field("APPLIED", Row::appliedIndex),
                    new Field("SNAPSHOT", Row::snapshotIndex),
                    new Field("STORAGE", Row::storage),
                    new Field("HAS REGIONS", Row::hasRegions),
                    new Field("REGIONS", Row::regionCount));

    static CommandNode node() {
        return CommandNode.command("status", "Shows each member's Raft state.", MemberStatus::show)
                .collectedWithoutLeader()
                .schema(Row[].class)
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
        MemberStates states = MemberStates.read(connection);
        List<Row> members =
                states.withRaftStates(connection).stream()
                        .map(member -> Row.of(states, member))
                        .toList();
        call.show(new MemberStatus(members));
        members.stream()
                .filter(member -> !member.problem().isEmpty())
                .forEach(member -> call.note(member.name() + ": " + member.problem()));
    }

    @Override
    public Object tree() {
        return Json.tree(members);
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

    private static String cell(Field field, Row member) {
        Object value = field.value().apply(member);
        if (value instanceof Boolean yes) {
            return yes ? "yes" : "no";
        }
        return value == null || value.equals("") ? "-" : value.toString();
    }
}
