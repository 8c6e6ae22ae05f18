package org.pdtoolkit.ctl.command.doctor;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.units.CertificateSummary;
import org.pdtoolkit.units.RegionHeap;

/**
 * Describes doctor's checks for its man page, with the thresholds that the checks use. {@code
 * DoctorTest} fails for a finding whose check is not described here.
 */
public final class CheckDescriptions {
    private final Map<String, String> byName = new LinkedHashMap<>();

    private CheckDescriptions() {}

    /** Returns the names that {@code --check} and {@code --skip} accept. */
    public static List<String> selectable() {
        return CheckSelection.ALL;
    }

    /** Returns the description of each check by its name. */
    public static Map<String, String> all() {
        CheckDescriptions checks = new CheckDescriptions();
        checks.members();
        checks.hosts();
        checks.storage();
        checks.regions();
        checks.stores();
        checks.other();
        return checks.byName;
    }

    private void add(String name, String format, Object... thresholds) {
        byName.put(name, String.format(Locale.ROOT, format, thresholds));
    }

    private void members() {
        add(
                "histories",
                "Fails if members of another cluster or lineage respond. Warns if a"
                        + " member has refused a peer for that reason.");
        add("ports", "Fails if a member does not respond at its stored client URL.");
        add(
                "quorum",
                "Fails without a PD leader. Warns if a voter is down or has no contact to"
                        + " the leader.");
        add(
                "members",
                "Warns of a learner, of a member that never started, and of one that is"
                        + " more than %d entries behind.",
                MemberStates.LAG_ENTRIES_MAX);
        add(
                "priorities",
                "Warns if a healthy voter has a higher leader priority than the leader, and"
                        + " names a preferred member that has"
                        + " failed as leader twice or more in a row.");
        add("versions", "Warns if the members report different versions.");
    }

    private void hosts() {
        add(
                "certificates",
                "Warns if a certificate that 'pdctl certs' lists, or its issuer, expires within"
                        + " %d days, if a client was refused as expired, or if a member's TLS files"
                        + " cannot work. Also warns if a member that requires client certificates"
                        + " serves other hosts in plaintext.",
                CertificateSummary.NOTICE.toDays());
        add("metrics", "Warns if a member's metrics cannot be read, which other checks need.");
        add(
                "disk",
                "Warns if a member's fsync p99 since its start is above %.0f ms, and"
                        + " fails above %.0f s. The %.0f slowest fsyncs are always ignored.",
                HostChecks.SLOW_SECONDS * 1_000,
                HostChecks.BLOCKED_SECONDS,
                HostChecks.OUTLIERS);
        add("swap", "Warns if any memory of a member is swapped out.");
        add(
                "heap",
                "Warns if the regions fill more than %.0f%% of what a pd-node's heap holds.",
                100 * RegionHeap.WARNING_SHARE);
        add(
                "pauses",
                "Warns if more than 1%% of a pd-node's garbage collections, and more"
                        + " than %.0f, have stopped it for over %.0f ms.",
                HostChecks.OUTLIERS,
                1_000 * HostChecks.LONG_PAUSE_SECONDS);
        add(
                "clock",
                "Fails if the clocks of two members differ by more than %d ms, beyond the"
                        + " error of the measurement. Warns if only this machine's clock differs.",
                ClockChecks.SKEW_MILLIS_MAX);
        add(
                "timestamps",
                "Warns if timestamps are more than %d ms behind the leader's clock.",
                ClockChecks.TSO_GAP_MILLIS_MAX);
    }

    private void storage() {
        add(
                "data-dir",
                "Warns if the disk of a data directory has less than %.0f GiB and less"
                        + " than %.0f%% free. Fails if that is also less than %.0f MiB, or if a"
                        + " running member has found its files damaged, deleted or replaced.",
                StorageChecks.LOW_BYTES / (1 << 30),
                StorageChecks.LOW_SHARE * 100,
                StorageChecks.CRITICAL_BYTES / (1 << 20));
        add(
                "quota",
                "Warns if a member uses more than %.0f%% of its storage quota.",
                StorageChecks.FULL_SHARE * 100);
        add("alarms", "Fails if the alarm NOSPACE or CORRUPT is raised.");
        add(
                "urls",
                "Warns if a member's configured URLs differ from the member list, if"
                        + " only some members advertise loopback URLs, or if calls"
                        + " between two members keep failing.");
    }

    private void regions() {
        add("regions", "Fails if a region has no quorum of live voters.");
        add(
                "replicas",
                "Warns of regions with a missing, down or lagging peer, with a peer on"
                        + " a dead store, or, from pd-node 0.10.0, that break a placement rule.");
        add("holes", "Fails if no region covers a key range.");
        add("ids", "Fails if an id that is in use is above those that PD has reserved.");
        add(
                "tolerance",
                "States which failures the regions and PD's quorum survive. Warns if dead stores"
                        + " leave no"
                        + " margin, if half or more of a region's voters share a location"
                        + " although there are %d or more locations, or if only PD would not"
                        + " survive the loss of a location.",
                ToleranceChecks.DOMAINS_MIN);
        add(
                "labels",
                "Warns if stores lack a location label, or have a label such as zone that"
                        + " no rule uses.");
    }

    private void stores() {
        add(
                "stores",
                "Fails if a store is unregistered, is stalled or sends no heartbeats, and gives the"
                        + " reason if PD refuses it. Warns if such a store is in maintenance, if a"
                        + " store is catching up after a restart, or if PD has refused another"
                        + " store in the last ten minutes.");
        add(
                "space",
                "Fails if a store's disk is full. Warns if its usage is above"
                        + " low-space-ratio.");
        add("tiflash", "Fails if a region of a table with TiFlash replicas has none available.");

        add("scale-in", "Warns if the removal of a store is stuck or makes no progress.");
        add(
                "sites",
                "Runs only with dr-auto-sync. Fails if writes stall. Warns outside the"
                        + " state sync, and of labels, rules and regions that do not fit two"
                        + " sites.");
        add(
                "evictions",
                "Warns of stores in maintenance, of schedulers that keep leaders off a"
                        + " store or on it, and of a slow score of %d or more.",
                EvictionChecks.SLOW_SCORE);
        add(
                "scheduling",
                "Warns of settings, pauses and missing schedulers that stop scheduling,"
                        + " of store limits below %.0f per minute, of schedulers that are meant"
                        + " for tests, and of reject-leader without label-scheduler.",
                SchedulingChecks.RATE_MIN);
        add("scale-out", "Shows the progress of balancing that is not finished.");
        add(
                "merges",
                "Explains why %d or more regions are empty. Warns if a setting keeps them"
                        + " from merging.",
                MergeChecks.MANY);
    }

    private void other() {
        add(
                "gc",
                "Fails if a safe point, the min resolved TS or the external timestamp is ahead"
                        + " of the timestamps. Warns if GC is"
                        + " more than %d hours behind and does not keep pace, or if a"
                        + " transaction has held it back for %d hours. Warns of a changefeed or"
                        + " paused log backup that has used a quarter of the time in which it can"
                        + " be resumed, of TiCDC's safe point from before a move or restore,"
                        + " and of a GC hold.",
                GcChecks.LAG_MAX.toHours(),
                GcChecks.TRANSACTION_MAX.toHours());
        add(
                "recovery",
                "Warns of the steps that remain after a restore or force-new-cluster,"
                        + " until the GC hold ends.");
        add(
                "maintenance",
                "Warns if a task holds the maintenance lock, or if a restore has left its"
                        + " marker.");
        add("records", "Warns of an invalid stored record, and fails if it stops scheduling.");
        add(
                "errors",
                "Warns of internal errors in the last %d minutes.",
                FailureChecks.RECENT.toMinutes());
        add(
                "log",
                "Warns if a write to a member's log has been blocked for more than %d ms,"
                        + " or if lines were dropped in the last %d minutes.",
                FailureChecks.LOG_BLOCKED_MILLIS_MAX,
                FailureChecks.RECENT.toMinutes());
    }
}
