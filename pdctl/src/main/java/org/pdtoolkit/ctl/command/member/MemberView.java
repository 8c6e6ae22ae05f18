package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/**
 * The member list, as pd-ctl's JSON or as a table with one row per member.
 *
 * @param client sends the further requests that only the table needs
 */
record MemberView(String body, PdClient client) implements TableView {
    static MemberView read(PdClient client) {
        return new MemberView(client.call("get the members", MemberApi.MEMBERS).body(), client);
    }

    @Override
    public String raw() {
        return body + "\n";
    }

    @Override
    public Object tree() {
        return Json.parse(body);
    }

    @Override
    public Table table() {
        Members list = Json.read(MemberApi.MEMBERS, body);
        MemberConditions known = MemberConditions.read(client);
        List<List<String>> rows = new ArrayList<>();
        List<MemberApi.Member> members = new ArrayList<>(list.members());
        members.sort(Comparator.comparing(MemberApi.Member::name));
        Connection quick = client.connection().withTimeout(Duration.ofSeconds(1));
        List<String> releases = ParallelReads.map(members, member -> release(quick, member));
        // pd-server has only the version that it announces, which on pd-node is a setting.
        boolean toolkit =
                releases.stream().anyMatch(release -> !release.isEmpty())
                        || Cancellation.orElse(() -> ServerProgram.of(client), null)
                                != ServerProgram.PD_SERVER;
        for (int i = 0; i < members.size(); i++) {
            MemberApi.Member member = members.get(i);
            rows.add(
                    List.of(
                            member.name().isEmpty() ? "(not started)" : member.name(),
                            role(list, member, known),
                            Long.toString(member.leaderPriority()),
                            hex(member.id()),
                            urls(member.clientUrls()),
                            toolkit ? releases.get(i) : member.binaryVersion(),
                            known.assessment(member.id())
                                    .map(MemberStates.Member::problem)
                                    .orElse("")));
        }
        List<String> header =
                List.of("NAME", "ROLE", "PRIO", "ID (HEX)", "CLIENT URLS", "VERSION", "PROBLEM");
        int last = header.size() - 1;
        return rows.stream().allMatch(row -> row.get(last).isEmpty())
                ? new Table(
                        header.subList(0, last),
                        rows.stream().map(row -> row.subList(0, last)).toList())
                : new Table(header, rows);
    }

    /** Gives a problem the room of less important columns, so that each member has one line. */
    @Override
    public String render(Screen screen, Colors paint) {
        Table table = table();
        if (table.headings().contains("PROBLEM")) {
            // Only its id can name a member that has not started.
            boolean unnamed =
                    Json.read(MemberApi.MEMBERS, body).members().stream()
                            .anyMatch(member -> member.name().isEmpty());
            table =
                    table.fitting(
                            screen.columns(),
                            paint,
                            "VERSION",
                            unnamed ? "CLIENT URLS" : "ID (HEX)",
                            "CLIENT URLS");
        }
        return table.text(screen.columns(), paint);
    }

    private static String release(Connection connection, MemberApi.Member member) {
        List<Endpoint> endpoints = MemberReport.endpoints(member.clientUrls());
        return endpoints.isEmpty()
                ? ""
                : Cancellation.orElse(
                        () ->
                                new PdClient(connection.withEndpoints(endpoints))
                                        .getLocal("get the Raft state", RaftApi.STATE)
                                        .release(),
                        "");
    }

    private static String role(Members list, MemberApi.Member member, MemberConditions known) {
        if (known.isUnhealthy(member.id())) {
            return "UNHEALTHY";
        }
        if (known.isLearner(member.id())) {
            return "learner";
        }
        String name = member.name();
        boolean leads = !name.isEmpty() && name.equals(list.leader());
        boolean leadsRaft = !name.isEmpty() && name.equals(list.etcdLeader());
        if (leads == leadsRaft) {
            return leads ? "leader" : "follower";
        }
        return leads ? "PD leader" : "Raft leader";
    }

    /** Formats a member id in hex, as etcd's tools do. PD's API uses decimal. */
    static String hex(String id) {
        try {
            return Long.toHexString(Long.parseUnsignedLong(id));
        } catch (NumberFormatException e) {
            return id;
        }
    }

    static String urls(List<String> urls) {
        return String.join(",", urls);
    }
}
