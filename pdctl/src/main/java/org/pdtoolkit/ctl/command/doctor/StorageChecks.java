package org.pdtoolkit.ctl.command.doctor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.CheckReport.Verdict;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.ctl.model.Metrics;
import org.pdtoolkit.ctl.model.OnlyCopy;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.text.Sizes;

/** Checks the members' alarms, storage quota and free disk space. */
record StorageChecks(ClusterView cluster, Commands commands, CheckReport report) {
    private static final String ALARMS = "alarms";
    private static final String QUOTA = "quota";
    private static final String DATA_DIR = "data-dir";
    private static final String HAS_LEFT =
            " has left the cluster, because its storage is damaged: ";
    private static final String STOP = "sudo systemctl stop pd-node@NAME";
    private static final String REPAIR =
            "sudo -u pd-node pd-node storage repair /var/lib/pd-node/NAME"
                    + " --config /etc/pd-node/NAME.toml";
    private static final String START = "sudo systemctl start pd-node@NAME";
    private static final String QUOTA_METRIC = "etcd_server_quota_backend_bytes";
    static final double FULL_SHARE = 0.8;

    // A disk is short of space if both limits are undercut: a small share of a large disk is
    // plenty for PD, and a small disk may be mostly empty.
    static final double LOW_BYTES = 2L << 30;
    static final double LOW_SHARE = 0.2;
    static final double CRITICAL_BYTES = 128L << 20;

    /** Matches an alarm in etcd's status errors, or in the reason of its health endpoint. */
    private static final Pattern ALARM =
            Pattern.compile("(?:memberID:(\\d+) +)?(?:alarm:|ALARM )(NOSPACE|CORRUPT)");

    /** An active alarm. The member id is 0 if the member is not known. */
    private record Alarm(String type, String memberId) {}

    /** Reports the members with damaged storage. Call first, because that causes other findings. */
    void damage() {
        MemberStates states = cluster.states();
        for (OnlyCopy copy : states.onlyCopies()) {
            report.failed(
                    DATA_DIR,
                    copy.name() + HAS_LEFT + copy.damage(),
                    "save a snapshot before any restart of "
                            + copy.name()
                            + ", whose memory may hold the only copy",
                    commands.save(copy),
                    commands.pdctl("recover"));
        }
        for (Member member : states.damaged()) {
            if (states.onlyCopyOf(member).isEmpty()) {
                report.add(
                        DATA_DIR,
                        Verdict.FAILED,
                        member.label() + HAS_LEFT + member.identity().storageDamage(),
                        "find the cause, then replace the data of "
                                + member.label()
                                + " with a copy from the others",
                        states.hasQuorum()
                                ? Commands.onHost(member, STOP, REPAIR, START)
                                : List.of(commands.pdctl("recover")));
            }
        }
    }

    void run() {
        report.attempt(DATA_DIR, this::dataDirs);
        report.attempt(QUOTA, this::quota);
        if (!cluster.states().reachable().isEmpty()) {
            report.attempt(ALARMS, this::alarms);
        }
    }

    private void dataDirs() {
        double least = Double.POSITIVE_INFINITY;
        for (Map.Entry<Member, Metrics> entry : cluster.metrics().entrySet()) {
            double capacity = entry.getValue().sum("pd_data_dir_capacity_bytes", "");
            double free = entry.getValue().sum("pd_data_dir_available_bytes", "");
            if (capacity <= 0) {
                continue;
            }
            least = Math.min(least, free);
            if (free < LOW_BYTES && free < LOW_SHARE * capacity) {
                String name = entry.getKey().name();
                report.add(
                        DATA_DIR,
                        free < CRITICAL_BYTES ? Verdict.FAILED : Verdict.WARNING,
                        name
                                + " has only "
                                + Sizes.text(free)
                                + " free on the disk of its data-dir",
                        "free space on the host of "
                                + name
                                + ", such as logs and old backups; never delete files inside"
                                + " data-dir",
                        List.of());
            }
        }
        if (Double.isFinite(least)) {
            report.okIfSilent(
                    DATA_DIR, "at least " + Sizes.text(least) + " is free on each running member");
        } else if (!cluster.metrics().isEmpty()) {
            cluster.notReported(report, DATA_DIR, "free disk space", "run df on each data-dir");
        }
    }

    /** Returns the share of its quota that a member uses, or a negative number if unknown. */
    private static double quotaShare(Metrics metrics) {
        // pd-node applies the quota to the live data, and etcd to the file size.
        boolean pdNode = metrics.sum("pd_raft_term", "") >= 0;
        double size =
                metrics.sum(
                        pdNode
                                ? "etcd_mvcc_db_total_size_in_use_in_bytes"
                                : "etcd_mvcc_db_total_size_in_bytes",
                        "");
        double quota = metrics.sum(QUOTA_METRIC, "");
        return quota > 0 ? size / quota : -1;
    }

    private Optional<Map.Entry<Member, Metrics>> fullest() {
        return cluster.metrics().entrySet().stream()
                .filter(entry -> quotaShare(entry.getValue()) >= 0)
                .max(Comparator.comparingDouble(entry -> quotaShare(entry.getValue())));
    }

    private void quota() {
        Map.Entry<Member, Metrics> fullest = fullest().orElse(null);
        if (fullest == null) {
            return;
        }
        double share = quotaShare(fullest.getValue());
        String quota = Sizes.text(fullest.getValue().sum(QUOTA_METRIC, ""));
        String finding =
                fullest.getKey().name()
                        + " uses "
                        + Math.round(100 * share)
                        + "% of its storage quota of "
                        + quota;
        if (share > FULL_SHARE) {
            report.warning(QUOTA, finding, shrink(), commands.pdctl("maintenance compact"));
        } else {
            report.ok(QUOTA, finding);
        }
    }

    private String shrink() {
        return cluster.runs(ServerProgram.PD_SERVER)
                ? "delete keys that are not needed, compact the history and run 'etcdctl defrag' on"
                        + " one member at a time, or raise quota-backend-bytes on every member"
                : "delete keys that are not needed and compact the history, or raise"
                        + " quota-backend-bytes and the heap on every member";
    }

    private void alarms() {
        Set<Alarm> alarms = new LinkedHashSet<>();
        for (String error : errors()) {
            Matcher alarm = ALARM.matcher(error);
            while (alarm.find()) {
                alarms.add(
                        new Alarm(alarm.group(2), alarm.group(1) == null ? "0" : alarm.group(1)));
            }
        }
        alarms.stream().filter(alarm -> alarm.type().equals("CORRUPT")).forEach(this::corrupt);
        if (alarms.stream().anyMatch(alarm -> alarm.type().equals("NOSPACE"))) {
            report.failed(
                    ALARMS,
                    "the NOSPACE alarm is raised: the storage quota was reached, and new"
                            + " keys, stores and rules are refused",
                    shrink() + "; then clear the alarm",
                    commands.pdctl("maintenance compact"),
                    commands.pdctl("maintenance disarm NOSPACE"));
        }
        report.okIfSilent(ALARMS, "no alarm is raised");
    }

    /** Returns the status errors of the member with the newest state. */
    private List<String> errors() {
        Optional<Member> newest =
                cluster.states().reachable().stream()
                        .filter(member -> member.status().errors() != null)
                        .max(Comparator.comparingLong(member -> member.status().appliedIndex()));
        if (newest.isPresent()) {
            return newest.get().status().errors();
        }
        // The members reject the status call. The health endpoint needs no etcd user.
        try {
            return List.of(
                    cluster.client()
                            .callLocal("get the alarms", EtcdApi.HEALTH.query("serializable=true"))
                            .body());
        } catch (CtlException e) {
            if (ALARM.matcher(e.serverMessage()).find()) {
                return List.of(e.serverMessage());
            }
            throw e;
        }
    }

    private void corrupt(Alarm alarm) {
        String effect = "; PD refuses to read and write keys";
        String disarm = commands.pdctl("maintenance disarm CORRUPT");
        Optional<Member> member =
                cluster.states().members().stream()
                        .filter(each -> each.id().equals(alarm.memberId()))
                        .findFirst();
        String name = member.map(Member::label).orElse("");
        String differs =
                "the CORRUPT alarm is raised: the data of %s differs from the other members'%s"
                        .formatted(name, effect);
        if (alarm.memberId().equals("0")) {
            report.failed(
                    ALARMS,
                    "the CORRUPT alarm is raised, and it is not known which member's data is wrong"
                            + effect,
                    "search the members' logs for 'corruption'; repair that member or"
                            + " restore a backup, and only then clear the alarm");
        } else if (member.isEmpty()) {
            report.failed(
                    ALARMS,
                    "the CORRUPT alarm is still raised for the removed member "
                            + alarm.memberId()
                            + effect,
                    "clear the alarm",
                    disarm);
        } else if (cluster.states().onlyCopyOf(member.get()).isPresent()) {
            report.failed(
                    ALARMS,
                    "the CORRUPT alarm is raised for " + name + effect,
                    MembershipChecks.DAMAGE_FIRST);
        } else if (!cluster.runs(ServerProgram.PD_NODE)) {
            report.failed(
                    ALARMS,
                    differs,
                    "stop "
                            + name
                            + ", clear the alarm and remove the member; then move its data-dir"
                            + " aside and start it with --join",
                    disarm,
                    commands.pdctl("member delete id", alarm.memberId()));
        } else {
            List<String> steps = new ArrayList<>(Commands.onHost(member.get(), STOP));
            if (!steps.isEmpty()) {
                steps.add(disarm);
                steps.addAll(Commands.onHost(member.get(), REPAIR, START));
            }
            report.add(
                    ALARMS,
                    Verdict.FAILED,
                    differs,
                    "stop "
                            + name
                            + ", clear the alarm, and replace the data of "
                            + name
                            + " with a copy from the others",
                    steps);
        }
    }
}
