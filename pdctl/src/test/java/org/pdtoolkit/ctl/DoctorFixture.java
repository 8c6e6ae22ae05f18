package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.doctor.CheckDescriptions;

/** A healthy mock of an original PD, into which the tests of {@code doctor} inject faults. */
abstract class DoctorFixture {
    static final String NONE = "{'count':0,'regions':null}";
    static final String METRICS =
            "etcd_server_has_leader 1\npd_cluster_id{type=\"idalloc\"} 1000\n";
    static final String FSYNC = "etcd_disk_wal_fsync_duration_seconds";

    /** Matches the checks that need pd-node, or gRPC, which the mock lacks; see GcLagTest. */
    static final Pattern UNAVAILABLE =
            Pattern.compile("not checked: (pd-server does not report|cannot get the GC state)");

    final PdServer pd = PdServer.abbreviated();

    /** The responses by path, in JSON with single quotes. A number in front is the status. */
    final Map<String, String> responses = new HashMap<>();

    DoctorFixture() {
        members();
        stores("Up", "Up", "Up", "Up");
        responses.put("/metrics", METRICS);
        responses.put("/health?serializable=true", "{'health':'true'}");
        responses.put("config", "{}");
        responses.put("gc/safepoint", "{'gc_safe_point':0,'service_gc_safe_points':null}");
        responses.put("config/schedule", "{'low-space-ratio':0.8}");
        responses.put("config/replicate", "{'max-replicas':3}");
        responses.put(
                "schedulers",
                "['balance-leader-scheduler','balance-region-scheduler',"
                        + "'balance-hot-region-scheduler']");
        responses.put("config/temporary", "[]");
        responses.put("schedulers?status=paused&timestamp=true", "null");
        responses.put("stores/limit", "{}");
        responses.put("operators", "[]");
        responses.put(
                "stores/fault-tolerance",
                "{'regions':0,'unavailable_regions':0,'unreported_regions':0,'holes':0,"
                        + "'levels':[]}");
        responses.put("regions/range-holes", "null");
        responses.put("regions/key?key=&limit=256", "{'regions':[]}");
        for (String list :
                List.of(
                        "check/miss-peer",
                        "check/down-peer",
                        "check/pending-peer",
                        "version?limit=64",
                        "confver?limit=64")) {
            responses.put("regions/" + list, NONE);
        }
    }

    @AfterEach
    void stop() {
        pd.close();
    }

    static String member(int id, String name, String url, String rest) {
        return "{'name':'%s','member_id':%d,'client_urls':[%s],'binary_version':'v8.5.0'%s}"
                .formatted(name, id, url.isEmpty() ? "" : "'" + url + "'", rest);
    }

    void members(String... others) {
        List<String> all = new ArrayList<>(List.of(member(1, "pd1", pd.url(), ",'health':true")));
        all.addAll(List.of(others));
        responses.put("health", all.toString());
        responses.put(
                "members",
                "{'header':{'cluster_id':9},'members':" + all + ",'leader':" + all.get(0) + "}");
    }

    /** Sets the states of stores 1, 2, and so on. A state may be followed by the free space. */
    void stores(String... states) {
        List<String> all = new ArrayList<>();
        for (String state : states) {
            String[] words = (state + " 60GiB").split(" ", -1);
            all.add(
                    ("{'store':{'id':%d,'state_name':'%s','last_heartbeat':1700000000000000000},"
                                    + "'status':{'capacity':'100GiB','available':'%s',"
                                    + "'region_count':1}}")
                            .formatted(all.size() + 1, words[0], words[1]));
            responses.put(
                    "regions/store/" + all.size() + "?distinct",
                    "{'regions':[{'id':9,'peers':"
                            + "[{'store_id':1},{'store_id':2},{'store_id':3}]}]}");
        }
        responses.put("stores?state=0&state=1&state=2", "{'stores':" + all + "}");
    }

    void metrics(String lines) {
        responses.put("/metrics", METRICS + lines);
    }

    static String fsync(int slow, String bound) {
        return "%1$s_bucket{le=\"0.008\"} %2$d\n%1$s_bucket{le=\"%3$s\"} 100\n%1$s_count 100\n"
                .formatted(FSYNC, 100 - slow, bound);
    }

    void serve() {
        responses.forEach((path, response) -> {
            boolean error = response.matches("\\d{3} .*");
            String body = (error ? response.substring(4) : response).replace('\'', '"');
            pd.on(
                    "GET " + (path.startsWith("/") ? "" : "/pd/api/v1/") + path,
                    error ? Integer.parseInt(response.substring(0, 3)) : 200,
                    body);
        });
        responses.clear();
    }

    Cli doctor(String... flags) {
        serve();
        List<String> words = new ArrayList<>(List.of("-u", pd.url(), "doctor"));
        words.addAll(List.of(flags));
        return Cli.run(words.toArray(String[]::new));
    }

    /** Returns the checks that did not pass, with their verdicts, and checks the exit code. */
    static String problems(Cli cli) {
        List<String> problems = new ArrayList<>();
        for (Object finding : (List<?>) Json.parse(cli.out())) {
            String verdict = Trees.text(finding, "verdict");
            boolean ok = verdict.equals("ok");
            assertTrue(
                    CheckDescriptions.all().containsKey(Trees.text(finding, "check")),
                    "describe the check in CheckDescriptions: " + finding);
            assertEquals(ok, Trees.text(finding, "next_step").isEmpty(), finding.toString());
            if (!ok && !UNAVAILABLE.matcher(Trees.text(finding, "finding")).lookingAt()) {
                problems.add(Trees.text(finding, "check") + " " + verdict);
            }
        }
        String all = String.join(", ", problems);
        assertEquals(all.contains("failed") ? 9 : 0, cli.exit(), cli.out() + cli.err());
        return all;
    }
}
