package org.pdtoolkit.ctl.command.doctor;

import java.io.IOException;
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

/** Asks each member by itself: port, clock, certificate, disk, swap and version. */
final class MemberChecks {
    // A second of HTTP's clock, and what a busy machine adds.
    private static final long SKEW_MILLIS_MAX = 2_000;
    private static final long CERTIFICATE_DAYS = 30;
    private static final double SLOW_SECONDS = 0.1;
    private static final double BLOCKED_SECONDS = 1;
    private static final double FULL_SHARE = 0.8;
    private static final double MILLIS = 1_000;

    private final Connection connection;
    private final Members members;
    private final Checkup checkup;
    private final Map<String, Probe> probes = new LinkedHashMap<>();
    private final Map<String, Metrics> metrics = new LinkedHashMap<>();

    MemberChecks(Connection connection, Members members, Checkup checkup) {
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
            } catch (IOException | CtlException e) {
                silent.add(member.name() + " at " + String.join(" ", member.clientUrls()));
            }
        }
        if (silent.isEmpty()) {
            checkup.ok("ports", "all " + probes.size() + " members answer at their client URLs");
        } else {
            checkup.failed(
                    "ports",
                    "no answer from " + String.join(", ", silent),
                    "is it running? can this machine reach the address it advertises?");
        }
    }

    private void readMetrics() {
        for (Members.Member member : members.members()) {
            if (!probes.containsKey(member.name())) {
                continue;
            }
            List<Endpoint> urls = Endpoint.parseList(String.join(",", member.clientUrls()));
            try {
                PdClient there = new PdClient(connection.to(urls));
                metrics.put(member.name(), Metrics.read(there));
            } catch (CtlException e) {
                // A proxy may hide them; the other checks stand without.
            }
        }
    }

    private void clocks() {
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (Probe probe : probes.values()) {
            least = Math.min(least, probe.skewMillis());
            most = Math.max(most, probe.skewMillis());
        }
        if (probes.isEmpty()) {
            return;
        }
        if (most - least > SKEW_MILLIS_MAX) {
            checkup.failed(
                    "clock",
                    "the clocks of the members are " + seconds(most - least) + " apart",
                    "set up NTP on all of them: timestamps jump when the leader changes");
        } else if (Math.abs(most) > SKEW_MILLIS_MAX || Math.abs(least) > SKEW_MILLIS_MAX) {
            checkup.warning(
                    "clock",
                    "the members agree, but this machine is " + seconds(Math.abs(most)) + " off",
                    "set up NTP here");
        } else {
            checkup.ok("clock", "the members and this machine agree");
        }
    }

    private static String seconds(long millis) {
        return Math.round(millis / MILLIS) + " s";
    }

    private void certificates() {
        Instant first = null;
        String whose = "";
        for (Map.Entry<String, Probe> probe : probes.entrySet()) {
            Instant until = probe.getValue().certifiedUntil();
            if (until != null && (first == null || until.isBefore(first))) {
                first = until;
                whose = probe.getKey();
            }
        }
        if (first == null) {
            checkup.ok("certificates", "none: the cluster does not use TLS");
            return;
        }
        String day = first.atZone(ZoneOffset.UTC).toLocalDate().toString();
        if (Duration.between(Instant.now(), first).toDays() < CERTIFICATE_DAYS) {
            checkup.warning(
                    "certificates",
                    "that of " + whose + " ends on " + day,
                    "replace the file on the server; it is read again without a restart");
        } else {
            checkup.ok("certificates", "all are good until " + day);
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
                                + " % of it",
                        "compact and defragment, or raise quota-backend-bytes");
            }
        }
        if (worst < 0) {
            return;
        }
        String finding =
                "99 of 100 writes of "
                        + whose
                        + " reach the disk within "
                        + (Double.isInfinite(worst)
                                ? "many s"
                                : Math.round(worst * MILLIS) + " ms");
        String step = "give PD a disk of its own, an SSD: slow writes hold up leases and elections";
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
                    "memory was moved to the disk of " + String.join(", ", swapped),
                    "turn swap off there, or add memory: waiting for it costs the leadership");
        } else if (known) {
            checkup.ok("swap", "all memory of the members is in RAM");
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
                    "the members run " + String.join(" and ", versions),
                    "finish the upgrade: go on until all run the newest");
        } else {
            checkup.ok("versions", "all members run " + String.join("", versions));
        }
        if (!idle.isEmpty()) {
            checkup.warning(
                    "members",
                    "added but never started: " + String.join(", ", idle),
                    "start it, or remove it with 'pdctl member delete id': it counts for quorum");
        }
    }
}
