package org.pdtoolkit.ctl.command.member;

import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.api.Doc;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/** {@code member list}: the table of {@code member}, and JSON with one flat record per member. */
record MemberList(PdClient client, MemberView view) implements TableView {
    @Doc("A field is null if pdctl could not read it.")
    private record Row(
            @Doc("empty if the member has never started") String name,
            @Doc("an unsigned 64-bit integer") @Unsigned long memberId,
            boolean isLeader,
            Boolean isLearner,
            Boolean health,
            List<String> clientUrls,
            String binaryVersion,
            @Doc("seconds since 1970") Long startTimestamp,
            int leaderPriority) {}

    static CommandNode node() {
        return CommandNode.command(
                        "list", "Lists the members with their role and health.", MemberList::run)
                .collectedWithoutLeader()
                .schema(Row[].class)
                .about(
                        "Shows the same table as 'member'. In JSON, 'member' prints PD's"
                                + " response, while 'member list' adds each member's role, health"
                                + " and start time.")
                .example("pdctl member list", "pdctl member list -o csv");
    }

    private static void run(Invocation call) {
        MemberView view = MemberView.read(call.client());
        call.show(new MemberList(call.client(), view));
    }

    @Override
    public Object tree() {
        Members list = Json.read(MemberApi.MEMBERS, view.body());
        MemberConditions known = MemberConditions.read(client);
        List<MemberApi.Member> members = new ArrayList<>(list.members());
        members.sort(Comparator.comparing(MemberApi.Member::name));
        List<Row> records = new ArrayList<>();
        for (MemberApi.Member member : members) {
            boolean unhealthy = known.isUnhealthy(member.id());
            records.add(
                    new Row(
                            member.name(),
                            member.memberId(),
                            !member.name().isEmpty() && member.name().equals(list.leader()),
                            known.membership() == null ? null : known.isLearner(member.id()),
                            known.health() == null ? null : !unhealthy,
                            member.clientUrls(),
                            member.binaryVersion(),
                            unhealthy
                                    ? null
                                    : Cancellation.orElse(() -> startTimestamp(member), null),
                            member.leaderPriority()));
        }
        return Json.tree(records);
    }

    private Long startTimestamp(MemberApi.Member member) {
        PdClient direct = new PdClient(client.connection().withEndpoints(Endpoint.of(member)));
        return direct.getLocal("get the status", MemberApi.STATUS).startTimestamp();
    }

    @Override
    public Table table() {
        return view.table();
    }

    @Override
    public String render(Screen screen, Colors paint) {
        return view.render(screen, paint);
    }
}
