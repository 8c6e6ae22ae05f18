package org.pdtoolkit.ctl.command.member;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberAssessment;
import org.pdtoolkit.ctl.model.Members;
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
                                    .map(MemberAssessment::problem)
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
