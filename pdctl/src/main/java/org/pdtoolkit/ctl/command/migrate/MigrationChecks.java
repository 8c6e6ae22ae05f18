package org.pdtoolkit.ctl.command.migrate;

import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.GcApi.ServiceSafePoint;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Resources;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.ClusterConfig;
import org.pdtoolkit.ctl.model.MemberStates;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.ctl.model.TemporarySettings;
import org.pdtoolkit.ctl.text.Sizes;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.units.PdRelease;
import org.pdtoolkit.units.RegionHeap;

/** The checks of {@code migrate check}. A failed check blocks the move; a warning names a loss. */
final class MigrationChecks {

    /** The share of pd-node's heap that keys and values may take with the default backend. */
    private static final double QUOTA_SHARE = 160.0 / 1024;

    private static final Duration LEAD_MAX = Duration.ofMinutes(1);

    /** pd-node slows timestamps by a tenth while they are ahead of the clock. */
    private static final int CATCH_UP_FACTOR = 10;

    private static final List<String> SETTINGS =
            Stream.concat(
                            Stream.of(Setting.values()).map(Setting::path),
                            Resources.text("pd-node-features.txt").lines())
                    .toList();

    private final LiveCluster cluster;
    private final ShellCommands shell;
    private final ReleaseChecks releases;

    /** Null without {@code --pd-version}. */
    private final String pdVersion;

    private final CheckReport report = new CheckReport("migrate check");

    /** Null without {@code --tiup}. */
    private final TiupChecks tiup;

    /** The size of all regions' keys, once {@link #routes} has scanned them. */
    private long keyBytes;

    MigrationChecks(Invocation call, LiveCluster cluster) {
        this.cluster = cluster;
        this.shell = new ShellCommands(call);
        this.releases = new ReleaseChecks(cluster, report);
        this.pdVersion = call.option(ReleaseChecks.OPTION);
        this.tiup = call.option(MigrationScript.TIUP) == null ? null : new TiupChecks(call, report);
    }

    CheckReport run(double heapBytes) {
        boolean back = cluster.isPdNode();
        report.ok(
                "direction",
                "cluster "
                        + cluster.id()
                        + " would move from "
                        + (back ? "pd-node to pd-server" : "pd-server to pd-node"));
        check("members", this::members, "all members are healthy voters");
        check("jobs", this::jobs, "no BR, Lightning or recovery is running");
        check("stores", this::stores, "no store is being removed");
        check("safe-points", this::safePointCopies, "no service safe point will be left behind");
        check("routes", this::routes, Routes.COMPLETE);
        check("features", this::features, "no feature is in use that cannot be moved");
        if (tiup != null) {
            check("tiup", () -> tiup.members(cluster), "TiUP's cluster has these members");
        }
        if (back) {
            check("release", () -> releases.target(pdVersion), "");
            check("gc-hold", this::gcHold, "the GC safe point is not withheld");
            check("timestamps", this::timestamps, "timestamps are not ahead of the clock");
        } else {
            check("release", () -> releases.source(pdVersion), "");
            check(
                    "defaults",
                    () -> releases.defaults(tiup != null || isTiup()),
                    "no timeout or request limit changes");
            check("schedulers", this::schedulers, "pd-node has every scheduler in use");
            check("settings", this::settings, "pd-node has every setting that was changed");
            check("records", this::records, "pd-node can load every stored record");
            check("size", () -> size(heapBytes), "");
            check("version", this::version, "");
        }
        if (tiup != null) {
            check("upgrades", () -> tiup.upgrades(back), "");
        } else if (!back) {
            check("upgrades", this::upgrades, "the members do not run from TiUP's directories");
        }
        check("losses", () -> losses(back), "");
        return report;
    }

    /** Runs a check. A check that cannot run blocks the move, unlike one of doctor's. */
    private void check(String name, Runnable body, String passed) {
        try {
            body.run();
            report.okIfSilent(name, passed);
        } catch (CtlException e) {
            Cancellation.check();
            report.failed(name, "not checked: " + e.getMessage(), e.hint());
        }
    }

    private void members() {
        if (cluster.members().size() < 2) {
            report.failed(
                    "members",
                    "the cluster has one member; a move stops writes by stopping the followers",
                    "add a member first");
        }
        for (MemberStates.Member member : cluster.members()) {
            List<String> errors = member.status().errors();
            if (member.failure() != null) {
                report.failed(
                        "members",
                        member.label() + ": " + member.failure().getMessage(),
                        "start or delete " + member.label());
            } else if (member.learner()) {
                report.failed("members", member.label() + " is a learner", "promote or delete it");
            } else if (errors != null && !errors.isEmpty()) {
                report.failed(
                        "members",
                        member.label() + " reports " + String.join(", ", errors),
                        "resolve this first",
                        shell.pdctl("doctor"));
            }
        }
    }

    private void jobs() {
        String wait = "wait until the job has finished, because it fails when PD pauses";
        for (ServiceSafePoint point : cluster.get(GcApi.SAFE_POINTS).serviceGcSafePoints()) {
            if (point.serviceId().matches("(br|lightning)-.*")
                    && point.ttlSeconds(Instant.now()) > 0) {
                report.failed(
                        "jobs",
                        "BR or Lightning holds the GC safe point " + point.serviceId(),
                        wait);
            }
        }
        TemporarySettings temporary = TemporarySettings.read(cluster.client());
        if (temporary.failure() != null) {
            throw temporary.failure();
        }
        List<String> names =
                temporary.entries().stream().map(TemporarySettings.Entry::name).toList();
        if (!names.isEmpty()) {
            report.failed(
                    "jobs",
                    "settings with a TTL are in effect, as during BR or Lightning: "
                            + String.join(", ", names),
                    wait);
        }
        for (RuleApi.RegionLabelRule rule : cluster.list(RuleApi.LABEL_RULES)) {
            if (rule.labels().stream().anyMatch(MigrationChecks::pausesScheduling)) {
                report.failed(
                        "jobs",
                        "an import has paused scheduling with the label rule " + rule.id(),
                        wait);
            }
        }
        for (String marker : List.of("snapshot-recovering", "pitr-restore-mode")) {
            if (cluster.find(AdminApi.MARKER.at(marker))
                    .filter(AdminApi.Marker::marked)
                    .isPresent()) {
                report.failed("jobs", "a restore has set the marker " + marker, wait);
            }
        }
        List<AdminApi.RecoveryStage> stages = cluster.list(AdminApi.RECOVERY);
        String stage = stages.isEmpty() ? "" : stages.getLast().info();
        if (!stage.matches("(?is)|no on-going.*|unsafe recovery (finished|failed).*")) {
            report.failed("jobs", "an unsafe recovery is running: " + stage, wait);
        }
    }

    private static boolean pausesScheduling(RuleApi.RegionLabel label) {
        return label.key().equals("schedule") && !label.ttl().isEmpty();
    }

    /**
     * pd-server never updates the copies that pd-node makes of a keyspace's service safe points.
     */
    private void safePointCopies() {
        List<ServiceSafePoint> points = cluster.get(GcApi.SAFE_POINTS).serviceGcSafePoints();
        Set<String> copies = new TreeSet<>();
        for (ServiceSafePoint point : points) {
            String service = point.serviceId();
            if (service.matches("(?s).+@keyspace-\\d+")) {
                copies.add(service);
                copies.add(service.substring(0, service.lastIndexOf('@')));
            }
        }
        for (ServiceSafePoint point : points) {
            String service = point.serviceId();
            if (copies.contains(service) && point.ttlSeconds(Instant.now()) > 0) {
                report.warning(
                        "safe-points",
                        "the service safe point "
                                + service
                                + (service.contains("@keyspace-") ? " is" : " may be")
                                + " pd-node's copy of a keyspace's; pd-server never advances it,"
                                + " and it holds GC until it expires",
                        "if it stands still on pd-server, delete it",
                        shell.pdctl("service-gc-safepoint delete", service));
            }
        }
    }

    private void gcHold() {
        if (cluster.find(GcApi.HOLD).filter(GcApi.Hold::held).isPresent()) {
            report.failed(
                    "gc-hold",
                    "the GC safe point is withheld after a restore or force-new-cluster; pd-server"
                            + " would return an old one, on which TiKV panics",
                    "wait until GC has advanced the safe point, or end the hold",
                    shell.pdctl("doctor"));
        }
    }

    private void timestamps() {
        ProtoMessage key = new ProtoMessage().with(1, "/pd/" + cluster.id() + "/timestamp");
        for (ProtoMessage pair : cluster.range(key).messages(2)) {
            Instant limit = Instant.EPOCH.plusNanos(new BigInteger(1, pair.blob(5)).longValue());
            Duration lead = Duration.between(cluster.client().connection().now(), limit);
            if (lead.compareTo(LEAD_MAX) > 0) {
                report.warning(
                        "timestamps",
                        "timestamps are "
                                + Times.span(lead)
                                + " ahead of this machine's clock, as after a restore;"
                                + " pd-server would not advance their physical part for"
                                + " that long, so locks would not expire and GC would stand"
                                + " still",
                        "wait about "
                                + Times.span(lead.multipliedBy(CATCH_UP_FACTOR))
                                + ", until pd-node has let the clock catch up");
            }
        }
    }

    private void records() {
        try {
            for (UnloadableRecords.Problem record : UnloadableRecords.find(cluster)) {
                boolean blocks = record.blocksScheduling();
                report.add(
                        "records",
                        blocks ? CheckReport.Verdict.FAILED : CheckReport.Verdict.WARNING,
                        "pd-node would not load "
                                + record.key()
                                + (blocks ? ", and would stop scheduling: " : ": ")
                                + record.reason(),
                        "set the record again through its API, or delete it",
                        List.of());
            }
        } catch (IOException e) {
            report.warning(
                    "records",
                    "not checked: " + e.getMessage(),
                    "install pd-node of the same release on this machine");
        }
    }

    private void stores() {
        if (!cluster.serves(StoreApi.STORES)) {
            return;
        }
        // The two programs keep a maintenance in different records.
        for (long store : StoreMaintenance.of(cluster.client()).list().keySet()) {
            String id = Long.toUnsignedString(store);
            report.failed(
                    "stores",
                    "store " + id + " is in maintenance",
                    "finish the work on the store, and end its maintenance",
                    shell.pdctl("store maintenance end", id));
        }
        for (StoreStatus store : StoreStatus.readListed(cluster.client())) {
            if (store.isOffline()) {
                String id = store.idText();
                report.failed(
                        "stores",
                        "store " + id + " is being removed",
                        "wait for the removal, because a new leader does not know the"
                                + " store's regions at first",
                        shell.pdctl("wait store", id, "Tombstone"));
            }
        }
    }

    private void routes() {
        Routes.Scan scan = Routes.scan(cluster);
        keyBytes = scan.keyBytes();
        KeyRanges missing = scan.missing();
        if (!missing.isEmpty()) {
            report.warning(
                    "routes",
                    Routes.describe(missing),
                    "wait until the stores have reported; a move neither carries nor awaits these"
                            + " routes");
        }
    }

    private void version() {
        Optional<PdRelease> release =
                PdRelease.parse(cluster.version()).filter(PdRelease::isSupported);
        String text = "TiDB Lightning 8 rejects pd-node unless announced-version is set";
        if (tiup != null && tiup.announcesVersion()) {
            report.ok("version", "announced-version is set, which TiDB Lightning 8 needs");
        } else if (release.isPresent()) {
            report.ok(
                    "version",
                    "pd-node will announce " + release.get() + ", unless announced-version is set");
        } else {
            report.warning(
                    "version",
                    text,
                    "set announced-version to TiDB's version"
                            + (isTiup()
                                    ? " under server_configs.pd with 'tiup cluster edit-config',"
                                            + " and run 'tiup cluster reload' with -R"
                                            + " pd --skip-restart"
                                    : " in /etc/pd-node/NAME.toml, which 'rehearse' writes"));
        }
    }

    private void upgrades() {
        if (isTiup()) {
            report.warning(
                    "upgrades",
                    "if TiUP manages this cluster: 'tiup cluster upgrade' keeps pd-node"
                            + " only if your mirror has pd-toolkit, so that the move can pin it",
                    "run 'pdctl tiup publish', and repeat this check with --tiup and --package");
        }
    }

    /** Recognizes TiUP's layout, in which each member has its own directory with a bin in it. */
    private boolean isTiup() {
        return cluster.get(MemberApi.MEMBERS).members().stream()
                .map(MemberApi.Member::deployPath)
                .anyMatch(path -> path.matches("/.+/bin") && !path.matches("/usr(/local)?/bin"));
    }

    private void features() {
        List<String> services =
                cluster.keys("/ms/" + cluster.id() + "/").stream()
                        .filter(key -> key.contains("/registry/"))
                        .map(key -> key.split("/", -1)[3])
                        .distinct()
                        .toList();
        if (!services.isEmpty() || cluster.serves(MemberApi.SERVICE_MEMBERS.at("tso"))) {
            report.failed(
                    "features",
                    "PD runs in microservice mode"
                            + (services.isEmpty() ? "" : " with " + String.join(", ", services)),
                    "switch PD to its normal mode and stop the microservices");
        }
        ConfigApi.Config config = cluster.settings();
        config.masterKey()
                .filter(key -> !key.type().equals("file") || !key.path().startsWith("/"))
                .ifPresent(key ->
                        report.failed(
                                "features",
                                ("encryption at rest uses a master key of type '%s'"
                                                + " at '%s', but the move needs a file with an"
                                                + " absolute path")
                                        .formatted(key.type(), key.path()),
                                "put a key file on each host, name it in"
                                        + " [security.encryption.master-key], and restart"
                                        + " the members"));
        if (config.enableLocalTso()) {
            report.failed(
                    "features",
                    "enable-local-tso is on, and the two programs encode local"
                            + " timestamps differently",
                    "turn it off on all members");
        }
        if (!cluster.client().connection().credentials().user().isEmpty()) {
            report.failed(
                    "features",
                    "pdctl logs in as an etcd user, which is impossible once the"
                            + " followers are stopped",
                    "use a client certificate instead of --user, or disable"
                            + " authentication for the move");
        }
    }

    private void schedulers() {
        if (cluster.list(SchedulingApi.SCHEDULERS).isEmpty()) {
            report.warning(
                    "schedulers",
                    "not checked: pd-server lists none until it starts scheduling",
                    "wait until the stores have reported to this leader, at most 5 minutes");
        }
        for (String name : cluster.list(SchedulingApi.SCHEDULERS)) {
            // The name of a scatter-range scheduler ends with the name of its range.
            String type = name.replaceFirst("^scatter-range-.*", "scatter-range-scheduler");
            if (type.equals(PdRelease.SPLIT_BUCKET_NAME)) {
                report.warning(
                        "schedulers",
                        "pd-node does not run "
                                + name
                                + ", which acts only if the stores report region buckets",
                        "with buckets, rely on TiKV's load-based split;"
                                + " the way back starts the scheduler again");
            } else if (SchedulerType.of(type).isEmpty()) {
                report.failed(
                        "schedulers",
                        "pd-node has no " + name,
                        "remove the scheduler",
                        shell.pdctl("scheduler remove", name));
            }
        }
    }

    private void settings() {
        if (cluster.settings().pdServer().blockSafePointV1()) {
            report.warning(
                    "settings",
                    "pd-node ignores block-safe-point-v1, and serves the v1 GC calls",
                    "stop the clients that must not advance the GC safe point");
        }
        Map<String, Object> defaults =
                ClusterConfig.settings(cluster.get(ConfigApi.DEFAULTS.raw()));
        ClusterConfig.settings(cluster.config())
                .forEach((name, value) -> {
                    boolean known =
                            SETTINGS.stream()
                                    .anyMatch(
                                            key -> key.equals(name) || key.startsWith(name + "."));
                    if (!known
                            && !PdRelease.OLD_SETTING_NAMES.containsValue(name)
                            && !RecordComparison.equal(value, defaults.get(name))) {
                        report.failed(
                                "settings",
                                "pd-node has no setting "
                                        + name
                                        + ", which is "
                                        + Json.compact(value),
                                "set it back to its default, " + Json.compact(defaults.get(name)));
                    }
                });
    }

    private void size(double heapBytes) {
        ProtoMessage status = cluster.etcd("Maintenance/Status");
        long used = status.number(9) > 0 ? status.number(9) : status.number(3);
        double quota = heapBytes * QUOTA_SHARE;
        String text =
                "keys and history take "
                        + Sizes.text(used)
                        + "; a heap of "
                        + Sizes.text(heapBytes)
                        + " holds about "
                        + Sizes.text(quota);
        String step = "give pd-node more memory and pass --heap, or compact etcd's history";
        if (used > quota) {
            report.failed("size", text, step);
        } else if (used > quota / 2) {
            report.warning("size", text, step);
        }
        regionsFit(heapBytes);
        report.okIfSilent("size", text);
    }

    private void regionsFit(double heapBytes) {
        long regions = cluster.find(RegionApi.COUNT).map(RegionApi.RegionCount::count).orElse(0L);
        RegionHeap needed = new RegionHeap(regions, keyBytes);
        long capacity = needed.capacity((long) heapBytes);
        if (needed.outgrows((long) heapBytes)) {
            report.add(
                    "size",
                    regions > capacity ? CheckReport.Verdict.FAILED : CheckReport.Verdict.WARNING,
                    "there are "
                            + needed.describe()
                            + "; a heap of "
                            + Sizes.text(heapBytes)
                            + " holds about "
                            + capacity,
                    "give pd-node a heap of " + needed.advised() + ", and pass that as --heap",
                    List.of());
        }
    }

    private void losses(boolean back) {
        List<String> lost = new ArrayList<>(List.of("running operators", "the hot region history"));
        lost.addAll(
                back
                        ? List.of("the audit log", "the roles of certificates")
                        : List.of("TiDB Dashboard"));
        if (!back
                && cluster.settings().metric() != null
                && !cluster.settings().metric().address().isEmpty()) {
            lost.add("pushing metrics to a gateway");
        }
        report.warning(
                "losses",
                "not carried over: " + String.join(", ", lost),
                back
                        ? "save what you need first"
                        : "if you use the Dashboard, run it as a separate program");
        for (String name : cluster.list(SchedulingApi.SCHEDULERS.query("status=paused"))) {
            report.warning(
                    "losses",
                    "the pause of " + name + " may end with the move",
                    "pause it again afterwards");
        }
        if (!cluster.keys("/tidb/cdc/").isEmpty()) {
            report.warning(
                    "losses",
                    "TiCDC's sessions last 10 s, so its captures may restart",
                    "check the changefeeds afterwards; they resume from their checkpoints");
        }
    }
}
