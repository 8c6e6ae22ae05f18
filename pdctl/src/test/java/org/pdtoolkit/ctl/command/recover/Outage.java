package org.pdtoolkit.ctl.command.recover;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.pdtoolkit.ctl.command.recover.Observations.Observed;
import org.pdtoolkit.ctl.command.recover.Observations.Service;
import org.pdtoolkit.ctl.model.MemberIdentity;
import org.pdtoolkit.ctl.model.MemberIdentity.History;
import org.pdtoolkit.ctl.model.MemberReport;
import org.pdtoolkit.ctl.model.MemberReport.Listed;
import org.pdtoolkit.ctl.model.MemberStates.Role;
import org.pdtoolkit.ctl.model.MemberStates.Status;
import org.pdtoolkit.ctl.model.NoResponse;
import org.pdtoolkit.ctl.model.NoResponse.Evidence;

/**
 * The hosts of the members pd1, pd2 and so on, and what {@code recover} observes on them. All
 * clusters use the same flags, and so have the same Raft cluster id and member ids.
 */
record Outage(List<Host> hosts) {
    static final String DAMAGE = "/data/log.h2 was deleted";

    private static final Instant NOW = Instant.parse("2026-06-01T00:00:00Z");

    /** The content of a data directory. */
    enum Data {
        /** The original cluster, which has stores. */
        OLD("10", "", "bootstrap", 90, "7"),
        /** The same on pd-server, which reports no history. */
        LEGACY("", "", "", 0, "7"),
        /** The same after an upgrade. */
        UPGRADED("15", "", "upgrade", 30, "7"),
        RESTORED("20", "10", "restore", 2, "7"),
        PENDING("", "10", "restore", 0, "7"),
        /** A cluster whose only member is this one. */
        FORCED("30", "10", "forced", 1, "7"),
        /** A cluster that wiped members have bootstrapped. */
        EMPTY("40", "", "bootstrap", 1, "8"),
        /** An unrelated cluster with stores. */
        OTHER("50", "", "bootstrap", 1, "9"),
        BLANK("", "", "bootstrap", 0, "");

        private final String id;
        private final String predecessor;
        private final String origin;
        private final int ageDays;
        private final String clusterId;

        Data(String id, String predecessor, String origin, int ageDays, String clusterId) {
            this.id = id;
            this.predecessor = predecessor;
            this.origin = origin;
            this.ageDays = ageDays;
            this.clusterId = clusterId;
        }

        boolean hasRun() {
            return this != PENDING && this != BLANK;
        }

        boolean isOriginal() {
            return this == OLD || this == LEGACY || this == UPGRADED;
        }

        boolean hasStores() {
            return hasRun() && this != EMPTY;
        }
    }

    enum State {
        UP,
        /** Runs, but the other members cannot reach it. */
        ISOLATED,
        /** Runs at a new address. */
        MOVED,
        /** Stopped, and its directory is passed to {@code --inspected}. */
        INSPECTED,
        DOWN,
        TIMEOUT,
        /** Accepts connections, but does not respond. */
        HUNG,
        /** Only the peer port accepts connections. */
        FIREWALLED,
        /** Runs, but has left the cluster because its files are gone. */
        DAMAGED
    }

    record Host(int number, Data data, State state, int lastIndex) {
        String name() {
            return "pd" + number;
        }

        boolean responds() {
            return List.of(State.UP, State.ISOLATED, State.MOVED, State.DAMAGED).contains(state);
        }

        boolean seen() {
            return responds() || state == State.INSPECTED;
        }

        String storedUrl(int port) {
            return "http://10.0.1." + number + ":" + port;
        }

        String url(int port) {
            return state == State.MOVED ? "http://10.0.2." + number + ":" + port : storedUrl(port);
        }
    }

    /** Parses one word for each host: {@code DATA[:STATE[:LAST_INDEX]]}, or a state of old data. */
    static Outage parse(String words) {
        List<Host> hosts = new ArrayList<>();
        for (String word : words.split(" +", -1)) {
            boolean hasData =
                    List.of(Data.values()).stream().anyMatch(d -> word.startsWith(d.name()));
            String[] parts = (hasData ? word : "OLD:" + word).split(":", -1);
            hosts.add(
                    new Host(
                            hosts.size() + 1,
                            Data.valueOf(parts[0]),
                            parts.length > 1 ? State.valueOf(parts[1]) : State.UP,
                            parts.length > 2 ? Integer.parseInt(parts[2]) : 50));
        }
        return new Outage(hosts);
    }

    Host host(Unit unit) {
        return hosts.stream().filter(h -> h.name().equals(unit.name())).findFirst().orElseThrow();
    }

    /** Returns whether the host's member is part of a quorum. */
    boolean serves(Host host) {
        List<Host> listed = listedBy(host);
        long connected =
                listed.stream().filter(h -> h.data == host.data && h.state == State.UP).count();
        return host.data.hasRun() && host.state == State.UP && 2 * connected > listed.size();
    }

    private List<Host> listedBy(Host host) {
        return host.data == Data.FORCED ? List.of(host) : hosts;
    }

    RecoverOptions options(List<String> lost, boolean backup) {
        Map<String, List<String>> members = new LinkedHashMap<>();
        if (backup) {
            hosts.forEach(host -> members.put(host.name(), List.of(host.storedUrl(2380))));
        }
        return new RecoverOptions(lost, List.of(), List.of(), backup ? "backup" : null, members);
    }

    /** Returns the observations, in lists that can be changed. */
    Observations observe() {
        List<Observed> members = new ArrayList<>();
        List<NoResponse> silent = new ArrayList<>();
        for (Host host : hosts) {
            if (host.seen()) {
                members.add(observed(host));
            }
            String url = host.storedUrl(2379);
            switch (host.state) {
                case UP, ISOLATED, DAMAGED -> {}
                case MOVED, INSPECTED, DOWN -> silent.add(silence(url, Evidence.NOT_RUNNING));
                case TIMEOUT -> silent.add(silence(url, Evidence.UNKNOWN));
                case HUNG -> silent.add(silence(url, Evidence.RUNNING));
                case FIREWALLED -> {
                    silent.add(silence(url, Evidence.UNKNOWN));
                    silent.add(silence(host.storedUrl(2380), Evidence.RUNNING));
                }
            }
        }
        return new Observations(members, silent, NOW);
    }

    static NoResponse silence(String url, Evidence evidence) {
        return new NoResponse(url, evidence, url + " is " + evidence, "");
    }

    private Observed observed(Host host) {
        Data data = host.data;
        Instant started = data.id.isEmpty() ? null : NOW.minusSeconds(86_400L * data.ageDays);
        MemberIdentity identity =
                new MemberIdentity(
                        host.name(),
                        Integer.toString(host.number),
                        "1",
                        host.responds() ? data.clusterId : "",
                        new History(data.id, data.predecessor, data.origin, started),
                        host.responds() && data != Data.LEGACY
                                ? List.of(host.url(2380))
                                : List.of(),
                        List.of(),
                        "",
                        host.state == State.DAMAGED ? DAMAGE : "",
                        false,
                        Optional.empty(),
                        Map.of());
        boolean serves = serves(host);
        Role role = !host.responds() ? Role.UNREACHABLE : serves ? Role.FOLLOWER : Role.LEADERLESS;
        long index = host.lastIndex;
        MemberReport report =
                new MemberReport(
                        host.responds() ? host.url(2379) : host.name() + ".json",
                        identity,
                        new Status(role, serves ? "1" : "", 2, index, index, List.of()),
                        false,
                        listedBy(host).stream().map(other -> listed(other, data)).toList(),
                        null,
                        null);
        Service service = data.hasStores() ? Service.SERVING : Service.EMPTY;
        return new Observed(
                report,
                new Observations.Log(2, index, index),
                serves ? service : Service.NONE,
                false);
    }

    /** In a cluster that began during the outage, only its own members have published URLs. */
    private static Listed listed(Host host, Data by) {
        boolean published = by.isOriginal() || by.hasRun() && host.data == by;
        return new Listed(
                Integer.toString(host.number),
                host.name(),
                List.of(host.storedUrl(2380)),
                published ? List.of(host.storedUrl(2379)) : List.of(),
                false);
    }

    /** Returns the names of the given members, as in "23" for pd2 and pd3. */
    static List<String> names(String digits) {
        return IntStream.range(0, digits.length()).mapToObj(i -> "pd" + digits.charAt(i)).toList();
    }
}
