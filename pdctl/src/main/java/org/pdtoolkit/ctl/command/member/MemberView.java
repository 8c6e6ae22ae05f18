package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberRaft;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.Members;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;

/**
 * The member list, as pd-ctl's JSON or as a table with one row per member.
 *
 * @param conditions called only for the table, because it sends further requests
 */
record MemberView(String body, Supplier<MemberConditions> conditions) implements TableView {
    static MemberView read(PdClient client) {
        return new MemberView(
                client.get("get the members", Members.PATH).body(),
                () -> MemberConditions.read(client));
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
        Members list = Members.parse(body);
        MemberConditions known = conditions.get();
        List<List<String>> rows = new ArrayList<>();
        List<Members.Member> members = new ArrayList<>(list.members());
        members.sort(Comparator.comparing(Members.Member::name));
        for (Members.Member member : members) {
            rows.add(
                    List.of(
                            member.name().isEmpty() ? "(not started)" : member.name(),
                            role(list, member, known),
                            Long.toString(member.leaderPriority()),
                            hex(member.id()),
                            urls(member.clientUrls()),
                            member.version(),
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
                    Members.parse(body).members().stream()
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

    /**
     * Says below a table which members run which release of the toolkit. The other formats are for
     * scripts, which must not wait for a request to each member.
     */
    void noteReleases(Invocation call) {
        if (call.isForPeople()
                || (call.settings().format() == Format.TABLE && call.settings().jq() == null)) {
            releases(call.settings().connection()).forEach(call::note);
        }
    }

    private List<String> releases(Connection connection) {
        Connection quick = connection.withTimeout(Duration.ofSeconds(1));
        List<Members.Member> members = Members.parse(body).members();
        List<String> releases = ParallelReads.map(members, member -> release(quick, member));
        Map<String, Set<String>> names = new TreeMap<>();
        for (int i = 0; i < members.size(); i++) {
            if (!releases.get(i).isEmpty()) {
                names.computeIfAbsent(releases.get(i), release -> new TreeSet<>())
                        .add(members.get(i).name());
            }
        }
        return names.entrySet().stream()
                .map(
                        one ->
                                "pd-toolkit "
                                        + one.getKey()
                                        + " runs on "
                                        + String.join(", ", one.getValue()))
                .toList();
    }

    private static String release(Connection connection, Members.Member member) {
        List<Endpoint> endpoints = MemberReport.endpoints(member.clientUrls());
        return endpoints.isEmpty()
                ? ""
                : Cancellation.orElse(
                        () ->
                                MemberRaft.read(new PdClient(connection.withEndpoints(endpoints)))
                                        .release(),
                        "");
    }

    private static String role(Members list, Members.Member member, MemberConditions known) {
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

    static String urls(List<?> urls) {
        List<String> texts = new ArrayList<>();
        for (Object url : urls) {
            texts.add(String.valueOf(url));
        }
        return String.join(",", texts);
    }
}
