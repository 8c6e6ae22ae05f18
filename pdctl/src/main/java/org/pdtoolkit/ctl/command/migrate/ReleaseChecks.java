package org.pdtoolkit.ctl.command.migrate;

import java.util.List;
import java.util.Optional;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.cli.CheckReport;
import org.pdtoolkit.schedule.scheduler.SchedulerType;
import org.pdtoolkit.units.PdRelease;

/** The checks of {@code migrate check} that depend on pd-server's release. */
record ReleaseChecks(LiveCluster cluster, CheckReport report) {
    static final String OPTION = "--pd-version";
    static final String USE_SUPPORTED =
            "use pd-server of one of the releases " + PdRelease.supportedSeries();

    private static final String RELEASE = "release";

    static String unsupported(String version) {
        return "pd-server " + version + " is not a supported release";
    }

    static boolean lacksScheduler(PdRelease release, String name) {
        return SchedulerType.of(name)
                .filter(type -> !release.hasScheduler(type.listed()))
                .isPresent();
    }

    /**
     * Checks the release that serves the cluster.
     *
     * @param planned the version that the script was planned with, or null
     */
    void source(String planned) {
        cluster.versions().forEach(this::supported);
        if (cluster.versions().stream()
                        .flatMap(version -> PdRelease.parse(version).stream())
                        .map(PdRelease::series)
                        .distinct()
                        .count()
                > 1) {
            report.failed(RELEASE, "the members run different releases", "finish the upgrade");
        }
        if (planned != null
                && !PdRelease.forMove(planned).equals(PdRelease.forMove(cluster.version()))) {
            report.failed(
                    RELEASE,
                    "the move was planned for "
                            + planned
                            + ", but pd-server is "
                            + cluster.version(),
                    "correct pd_version in the script");
        }
    }

    /**
     * Checks the release that the way back leads to.
     *
     * @param version null for the version that pd-node announces
     */
    void target(String version) {
        if (version == null
                && PdRelease.parse(cluster.version()).filter(PdRelease::isSupported).isEmpty()) {
            report.warning(
                    RELEASE, "not checked: pd-server's version is unknown", "pass " + OPTION);
        } else {
            supported(version == null ? cluster.version() : version).ifPresent(this::fits);
        }
    }

    private void fits(PdRelease release) {
        for (String name : cluster.list(SchedulingApi.SCHEDULERS)) {
            if (lacksScheduler(release, name)) {
                report.warning(
                        RELEASE,
                        "pd-server " + release + " has no " + name + ", so the way back stops it",
                        "go back to a newer release if the cluster needs the scheduler");
            }
        }
        if (!release.has(PdRelease.Trait.RESOURCE_GROUPS)
                && cluster.list(ResourceApi.GROUPS).size() > 1) {
            report.warning(
                    RELEASE,
                    "pd-server " + release + " does not serve resource groups",
                    "go back to a newer release if clients use them");
        }
        PdRelease.parse(cluster.settings().clusterVersion())
                .filter(stores ->
                        stores.compareTo(release) > 0 && !stores.series().equals(release.series()))
                .ifPresent(stores ->
                        report.warning(
                                RELEASE,
                                "the stores run "
                                        + stores
                                        + ", which is newer than pd-server "
                                        + release,
                                "install pd-server "
                                        + stores.series()
                                        + ", and set pd_version in the script"));
    }

    private Optional<PdRelease> supported(String version) {
        Optional<PdRelease> release = PdRelease.forMove(version);
        if (release.isEmpty()) {
            report.failed(RELEASE, unsupported(version), USE_SUPPORTED);
        } else if (release.get().isSupported()) {
            report.ok(RELEASE, "pd-server " + version + " is supported");
        } else {
            report.warning(
                    RELEASE,
                    "pd-server's version '"
                            + version
                            + "' names no release, so it is taken for PD's master",
                    "in production, " + USE_SUPPORTED);
        }
        return release;
    }

    /** Names the timeouts and limits that change because the two programs' defaults differ. */
    void defaults(boolean sameFile) {
        List<String> changes =
                cluster.members().stream()
                        .filter(member -> member.failure() == null)
                        .flatMap(member ->
                                MemberSettings.of(cluster, cluster.configOf(member))
                                        .changingDefaults(sameFile)
                                        .stream())
                        .distinct()
                        .toList();
        if (!changes.isEmpty()) {
            report.warning(
                    "defaults",
                    "pd-node's defaults change " + String.join(", ", changes),
                    "to keep a value, set it "
                            + (sameFile
                                    ? "under server_configs.pd in TiUP's topology"
                                    : "in /etc/pd-node/NAME.toml, which 'rehearse' writes"));
        }
    }
}
