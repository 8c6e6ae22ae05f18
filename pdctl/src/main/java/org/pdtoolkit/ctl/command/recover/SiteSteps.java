package org.pdtoolkit.ctl.command.recover;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.api.Unsigned;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.ctl.model.ReplicationStatus;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Quorum;
import org.pdtoolkit.schedule.replication.SiteReplication;

/** Says whether the surviving site has all commits under dr-auto-sync. */
final class SiteSteps {
    private static final String STALE =
            " That state is a surviving member's or a backup's copy. It is outdated if the "
                    + "other site continued alone before it failed.";

    private SiteSteps() {}

    /**
     * Adds the findings for a cluster with a PD leader.
     *
     * @param recovered whether PD's data comes from a forced start or a restore
     */
    static void addTo(Plan plan, PdClient client, RegionSteps regions, boolean recovered) {
        ReplicationStatus status = ReplicationStatus.read(client);
        SiteReplication mode = status.mode();
        if (!mode.enabled()) {
            return;
        }
        StoreLiveness stores = regions.quorum().stores();
        if (stores.tikvIn(StoreLiveness.State.SILENT).isEmpty() || !regions.quorum().settled()) {
            if (mode.degraded()) {
                plan.warn(status.summary() + ".");
            } else {
                plan.step(Plan.State.DONE, status.summary() + ".");
            }
            return;
        }
        LongFunction<String> sites = status.sites(stores);
        AtomicLong doubtful = new AtomicLong();
        RegionScan.all(
                client,
                region -> {
                    if (mayLackCommits(mode, region.peers(), sites, stores::dead)) {
                        doubtful.incrementAndGet();
                    }
                });
        boolean lost = regions.quorum().lost() > 0;
        String verdict;
        if (doubtful.get() > 0) {
            verdict =
                    "The surviving stores may lack commits, and hold partial transactions. "
                            + "Regions affected: "
                            + doubtful
                            + ".";
        } else if (regions.holes() > 0) {
            verdict =
                    "Some key ranges have no region, so it is unknown whether every commit "
                            + "survives.";
        } else {
            verdict =
                    "The surviving stores have all commits"
                            + (lost && recovered ? " if that state is current." + STALE : ".");
        }
        plan.warn(status.summary() + ". " + verdict);
        if (lost) {
            plan.warn(
                    "If a whole site cannot return, run '"
                            + plan.pdctl("config set replication-mode majority")
                            + "' before you remove its stores, and then move its placement "
                            + "rules to the other site.");
        }
    }

    /** Returns whether a write could have committed without reaching a surviving peer with data. */
    static boolean mayLackCommits(
            SiteReplication mode,
            List<Peer> peers,
            LongFunction<String> sites,
            LongPredicate dead) {
        IntPredicate gone = i -> peers.get(i).witness() || dead.test(peers.get(i).storeId());
        return mode.bothSitesHaveCommits()
                ? SiteReplication.commits(peers, i -> sites.apply(peers.get(i).storeId()), gone)
                : Quorum.holds(peers, gone);
    }

    /** Adds the newest state that the members of a cluster without a leader have stored. */
    static void addStored(Plan plan, List<PdClient> members, String clusterId) {
        ParallelReads.map(members, member -> stored(member, clusterId)).stream()
                .filter(SiteReplication::enabled)
                .max(Comparator.comparingLong(mode -> mode.status().id()))
                .ifPresent(mode -> plan.warn(describeStored(mode)));
    }

    private static String describeStored(SiteReplication mode) {
        String dr = mode.zones().name(mode.zones().dr());
        if (mode.status().id() == 0) {
            return "The state of dr-auto-sync could not be read. "
                    + dr
                    + " has all commits only if the file DR_STATE in the members' data "
                    + "directories says sync.";
        }
        return "The last known state of dr-auto-sync is "
                + mode.status().state().text()
                + ", in which "
                + dr
                + (mode.bothSitesHaveCommits()
                        ? " has all commits." + STALE
                        : " may lack commits, and hold partial transactions.");
    }

    private static SiteReplication stored(PdClient member, String clusterId) {
        record Config(@Named("replication-mode") ConfigApi.ReplicationMode mode) {}
        record State(String state, @Omitted @Unsigned long stateId) {}
        // The user may not be allowed to read keys.
        ConfigApi.ReplicationMode section =
                stored(Config.class, member, clusterId, "config")
                        .map(Config::mode)
                        .orElseGet(() ->
                                Cancellation.orElse(
                                        () ->
                                                member.get("get the settings", ConfigApi.ALL)
                                                        .replicationMode(),
                                        null));
        SiteReplication mode =
                section == null
                        ? SiteReplication.MAJORITY
                        : ReplicationStatus.configured(SiteReplication.MAJORITY, section);
        if (!mode.enabled()) {
            return mode;
        }
        State state =
                stored(State.class, member, clusterId, "replication_mode/dr-auto-sync")
                        .orElse(new State("", 0));
        return ReplicationStatus.withStatus(
                mode,
                new ClusterApi.DrProgress("", state.state, state.stateId, false, false, 0, 0, 0),
                List.of());
    }

    /** Reads a record with a serializable Range, which needs no quorum. Returns null on failure. */
    private static <T> Optional<T> stored(
            Class<T> type, PdClient member, String clusterId, String path) {
        ProtoMessage request =
                new ProtoMessage().with(1, "/pd/" + clusterId + "/" + path).with(7, 1);
        return Cancellation.orElse(
                () ->
                        Optional.of(
                                Json.read(
                                        type,
                                        new GrpcCall(member.connection())
                                                .askAny(
                                                        "read " + path,
                                                        "etcdserverpb.KV/Range",
                                                        request)
                                                .message(2)
                                                .text(5))),
                Optional.empty());
    }
}
