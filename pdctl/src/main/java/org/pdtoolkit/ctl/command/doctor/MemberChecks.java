package org.pdtoolkit.ctl.command.doctor;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.client.Metrics;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Probe;

/** The per-member checks: port, clock, certificate, disk, swap and version. */
final class MemberChecks {
    // The largest clock skew that passes the check. It allows for the one-second resolution of the
    // HTTP Date header, plus delays on a busy machine.
    private static final long SKEW_MILLIS_MAX = 2_000;
    private static final long CERTIFICATE_DAYS = 30;
    private static final double SLOW_SECONDS = 0.1;
    private static final double BLOCKED_SECONDS = 1;
    private static final double FULL_SHARE = 0.8;
    private static final double MILLIS = 1_000;

    private final Connection connection;
    private final Members members;
    private final DoctorReport checkup;
    private final Map<String, Probe> probes = new LinkedHashMap<>();
    private final Map<String, Metrics> metrics = new LinkedHashMap<>();

    MemberChecks(Connection connection, Members members, DoctorReport checkup) {
        this.connection = connection;
        this.members = members;
        this.checkup = checkup;
    }

    void run() {
        ports();
        readMetrics();
        clocks();
        certificates();
        disks();
        swap();
        versions();
    }

    private void ports() {
        List<String> silent = new ArrayList<>();
        for (Members.Member member : members.members()) {
            if (member.clientUrls().isEmpty()) {
                continue;
            }
            try {
                List<Endpoint> urls = Endpoint.parseList(String.join(",", member.clientUrls()));
                probes.put(member.name(), Probe.of(urls.get(0), connection));
            } catch (CtlException e) {
                silent.add(member.name() + " at " + String.join(" ", member.clientUrls()));
            }
        }
        if (silent.isEmpty()) {
            checkup.ok("ports", "all " + probes.size() + " members respond at their client URLs");
        } else {
            checkup.failed(
                    "ports",
                    "no response from " + String.join(", ", silent),
                    "check that the member is running and that this machine can reach"
                            + " its advertised URL");
        }
    }

    private void readMetrics() {
        for (Members.Member member : members.members()) {
            if (!probes.containsKey(member.name())) {
                continue;
            }
            List<Endpoint> urls = Endpoint.parseList(String.join(",", member.clientUrls()));
            try {
                PdClient there = new PdClient(connection.withEndpoints(urls));
                metrics.put(member.name(), Metrics.read(there));
            } catch (CtlException e) {
                // The metrics are unavailable, perhaps because a proxy blocks /metrics. Skip the
                // checks that need them and run the others.
            }
        }
    }

    private void clocks() {
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (Probe probe : probes.values()) {
            least = Math.min(least, probe.offsetMillis());
            most = Math.max(most, probe.offsetMillis());
        }
        if (probes.isEmpty()) {
            return;
        }
        if (most - least > SKEW_MILLIS_MAX) {
            checkup.failed(
                    "clock",
                    "the members' clocks are " + seconds(most - least) + " apart",
                    "set up NTP on all members; otherwise timestamps jump when the leader changes");
        } else if (Math.abs(most) > SKEW_MILLIS_MAX || Math.abs(least) > SKEW_MILLIS_MAX) {
            checkup.warning(
                    "clock",
                    "the members' clocks agree, but this machine's clock is "
                            + seconds(Math.abs(most))
                            + " off",
                    "set up NTP on this machine");
        } else {
            checkup.ok("clock", "the clocks of the members and this machine agree");
        }
    }

    private static String seconds(long millis) {
        return Math.round(millis / MILLIS) + " s";
    }

    private void certificates() {
        Instant first = null;
        String whose = "";
        for (Map.Entry<String, Probe> probe : probes.entrySet()) {
            Instant until = probe.getValue().certificateExpiry();
            if (until != null && (first == null || until.isBefore(first))) {
                first = until;
                whose = probe.getKey();
            }
        }
        if (first == null) {
            checkup.ok("certificates", "the cluster does not use TLS");
            return;
        }
        String day = first.atZone(ZoneOffset.UTC).toLocalDate().toString();
        if (Duration.between(Instant.now(), first).toDays() < CERTIFICATE_DAYS) {
            checkup.warning(
                    "certificates",
                    "the certificate of " + whose + " expires on " + day,
                    "replace that member's certificate file; PD reloads it without a restart");
        } else {
            checkup.ok("certificates", "all certificates are valid until at least " + day);
        }
    }

    private void disks() {
        double worst = -1;
        String whose = "";
        for (Map.Entry<String, Metrics> member : metrics.entrySet()) {
            Metrics values = member.getValue();
            double slow = values.quantile("etcd_disk_wal_fsync_duration_seconds", 0.99);
            if (slow > worst) {
                worst = slow;
                whose = member.getKey();
            }
            double size = values.sum("etcd_mvcc_db_total_size_in_bytes", "");
            double quota = values.sum("etcd_server_quota_backend_bytes", "");
            if (quota > 0 && size > FULL_SHARE * quota) {
                checkup.warning(
                        "quota",
                        member.getKey()
                                + " has used "
                                + Math.round(100 * size / quota)
                                + "% of its storage quota",
                        "compact and defragment the member's data, or raise quota-backend-bytes");
            }
        }
        if (worst < 0) {
            return;
        }
        String p99 =
                Double.isInfinite(worst)
                        ? "above the largest histogram bucket"
                        : Math.round(worst * MILLIS) + " ms";
        String finding = whose + ": fsync p99 is " + p99;
        if (worst > SLOW_SECONDS) {
            finding += "; it should be under " + Math.round(SLOW_SECONDS * MILLIS) + " ms";
        }
        String step = "give PD a dedicated SSD; slow writes delay lease renewals and elections";
        if (worst > BLOCKED_SECONDS) {
            checkup.failed("disk", finding, step);
        } else if (worst > SLOW_SECONDS) {
            checkup.warning("disk", finding, step);
        } else {
            checkup.ok("disk", finding);
        }
    }

    private void swap() {
        List<String> swapped = new ArrayList<>();
        boolean known = false;
        for (Map.Entry<String, Metrics> member : metrics.entrySet()) {
            double bytes = member.getValue().sum("process_swap_bytes", "");
            known |= bytes >= 0;
            if (bytes > 0) {
                swapped.add(member.getKey() + " (" + (long) Math.ceil(bytes / (1 << 20)) + " MiB)");
            }
        }
        if (!swapped.isEmpty()) {
            checkup.warning(
                    "swap",
                    "memory is swapped out on " + String.join(", ", swapped),
                    "disable swap or add memory; a leader that waits for swap can lose its lease");
        } else if (known) {
            checkup.ok("swap", "no member uses swap");
        }
    }

    private void versions() {
        TreeSet<String> versions = new TreeSet<>();
        List<String> idle = new ArrayList<>();
        for (Members.Member member : members.members()) {
            if (member.name().isEmpty()) {
                idle.add(member.id());
            } else if (!member.version().isEmpty()) {
                versions.add(member.version());
            }
        }
        if (versions.size() > 1) {
            checkup.warning(
                    "versions",
                    "the members run different versions: " + String.join(" and ", versions),
                    "finish the upgrade so that all members run the same version");
        } else {
            checkup.ok("versions", "all members run " + String.join("", versions));
        }
        if (!idle.isEmpty()) {
            checkup.warning(
                    "members",
                    "members were added but never started: " + String.join(", ", idle),
                    "start them, or remove them with 'pdctl member delete id'; they"
                            + " count toward the quorum");
        }
    }
}
