package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * Whether the client URLs in the member list lead to those members. Clients go by that list, so
 * that a wrong one looks like a cluster that is there for some and not for others.
 */
final class UrlChecks {
    private static final String CHECK = "urls";

    private final Connection connection;
    private final Members members;
    private final Checkup checkup;
    private final List<String> wrong = new ArrayList<>();

    UrlChecks(Connection connection, Members members, Checkup checkup) {
        this.connection = connection;
        this.members = members;
        this.checkup = checkup;
    }

    void run() {
        List<String> local = new ArrayList<>();
        int asked = 0;
        for (Members.Member member : members.members()) {
            if (!member.clientUrls().isEmpty()) {
                asked += look(member) ? 1 : 0;
                if (member.clientUrls().stream().allMatch(UrlChecks::isLocal)) {
                    local.add(member.name());
                }
            }
        }
        // On one machine, as in a test, such addresses do.
        if (!local.isEmpty() && local.size() < members.names().size()) {
            wrong.add(
                    String.join(", ", local)
                            + " advertises URLs that lead there from its own machine only");
        }
        if (!wrong.isEmpty()) {
            checkup.warning(
                    CHECK,
                    String.join("; ", wrong),
                    "correct advertise-client-urls of that member and restart it");
        } else if (asked > 0) {
            checkup.ok(CHECK, "the members are where the member list says");
        }
    }

    /** Compares the list with what the one who answers there says of itself. */
    private boolean look(Members.Member member) {
        Object config;
        try {
            List<Endpoint> urls = Endpoint.parseList(String.join(",", member.clientUrls()));
            PdClient there = new PdClient(connection.to(urls));
            config = Json.parse(there.getLocal("get the settings", "/pd/api/v1/config").body());
        } catch (CtlException e) {
            // Whether it answers is another check.
            return false;
        }
        String name = Json.text(config, "name");
        String advertised = Json.text(config, "advertise-client-urls");
        String listed = String.join(",", member.clientUrls());
        if (!name.isEmpty() && !name.equals(member.name())) {
            wrong.add(name + " answers at " + listed + ", the address of " + member.name());
        } else if (!advertised.isEmpty() && !same(advertised, listed)) {
            wrong.add(name + " advertises " + advertised + ", but the member list says " + listed);
        }
        return true;
    }

    private static boolean same(String urls, String others) {
        return new TreeSet<>(List.of(urls.split(",")))
                .equals(new TreeSet<>(List.of(others.split(","))));
    }

    private static boolean isLocal(String url) {
        return url.matches(
                "https?://(127\\.[0-9.]+|localhost|\\[::1]|0\\.0\\.0\\.0|\\[::])(:\\d+)?/?");
    }
}
