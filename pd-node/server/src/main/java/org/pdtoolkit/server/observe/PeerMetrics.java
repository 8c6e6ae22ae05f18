package org.pdtoolkit.server.observe;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.pdtoolkit.member.loop.RoundTrips;
import org.pdtoolkit.member.peer.PeerTraffic;
import org.pdtoolkit.member.peer.PeerTraffic.Count;
import org.pdtoolkit.net.observe.Histogram;
import org.pdtoolkit.net.observe.Histograms;
import org.pdtoolkit.net.observe.MetricRegistry;
import org.pdtoolkit.net.observe.MetricSamples;

/**
 * The metrics of the peer connections, with etcd's names and labels. The series of a peer end when
 * it is removed. Thread-safe.
 *
 * <p>Source: {@code server/etcdserver/api/rafthttp/metrics.go} in etcd.
 */
public final class PeerMetrics implements PeerTraffic.Listener {
    private static final String PREFIX = "etcd_network_";
    private static final String ACTIVE = PREFIX + "active_peers";
    private static final String TO = "To";
    private static final String FROM = "From";
    private static final String REMOTE = "Remote";

    private record Family(Count count, String name, String label, String help) {}

    private static final List<Family> COUNTERS =
            List.of(
                    new Family(
                            Count.SENT_BYTES, "peer_sent_bytes_total", TO, "Bytes sent to a peer."),
                    new Family(
                            Count.RECEIVED_BYTES,
                            "peer_received_bytes_total",
                            FROM,
                            "Bytes received from a peer."),
                    new Family(
                            Count.SEND_FAILURES,
                            "peer_sent_failures_total",
                            TO,
                            "Number of messages that could not be sent to a peer."),
                    new Family(
                            Count.DISCONNECTS,
                            "disconnected_peers_total",
                            REMOTE,
                            "Number of times that the connection to a peer was lost."),
                    new Family(
                            Count.SNAPSHOTS_SENT,
                            "snapshot_send_success",
                            TO,
                            "Number of snapshots sent to a peer."),
                    new Family(
                            Count.SNAPSHOT_SEND_FAILURES,
                            "snapshot_send_failures",
                            TO,
                            "Number of snapshots that could not be sent to a peer."),
                    new Family(
                            Count.SNAPSHOTS_RECEIVED,
                            "snapshot_receive_success",
                            FROM,
                            "Number of snapshots received from a peer."),
                    new Family(
                            Count.SNAPSHOT_RECEIVE_FAILURES,
                            "snapshot_receive_failures",
                            FROM,
                            "Number of snapshots from a peer that were interrupted or"
                                    + " could not be stored."));

    private final PeerTraffic traffic;
    private final String local;
    private final long lateNanos;
    private final LongAdder lateHeartbeats = new LongAdder();
    private final Histograms sends = new Histograms(PeerMetrics::snapshotTimes, TO);
    private final Histograms receives = new Histograms(PeerMetrics::snapshotTimes, FROM);
    private final Histograms roundTrips = new Histograms(Histogram::new, TO);

    /** The peers that have histograms. */
    private final Set<Long> measured = new HashSet<>();

    private volatile MetricSamples samples = MetricSamples.NONE;

    private PeerMetrics(PeerTraffic traffic, long memberId, long heartbeatMillis) {
        this.traffic = traffic;
        this.local = Long.toHexString(memberId);
        this.lateNanos = TimeUnit.MILLISECONDS.toNanos(2 * heartbeatMillis);
    }

    /** Registers the metrics. */
    public static void register(
            MetricRegistry metrics,
            PeerTraffic traffic,
            RoundTrips trips,
            long memberId,
            long heartbeatMillis) {
        PeerMetrics own = new PeerMetrics(traffic, memberId, heartbeatMillis);
        traffic.reportTo(own);
        trips.reportTo((peer, nanos) -> own.histogram(own.roundTrips, peer).record(nanos));
        metrics.beforeScrape(own::sample);
        COUNTERS.forEach(family ->
                metrics.counters(PREFIX + family.name(), family.help(), () -> own.samples));
        metrics.gauges(
                        ACTIVE,
                        "1 if this member is connected to a peer, 0 otherwise.",
                        () -> own.samples)
                .histograms(
                        PREFIX + "snapshot_send_total_duration_seconds",
                        "Duration of sending a snapshot to a peer.",
                        own.sends)
                .histograms(
                        PREFIX + "snapshot_receive_total_duration_seconds",
                        "Duration of receiving and storing a snapshot from a peer.",
                        own.receives)
                .histograms(
                        PREFIX + "peer_round_trip_time_seconds",
                        "Round-trip time of the heartbeats to a peer, which only a leader sends.",
                        own.roundTrips)
                .counter(
                        "etcd_server_heartbeat_send_failures_total",
                        "Number of Raft heartbeats sent more than two intervals after"
                                + " the previous one, usually because of a slow disk.",
                        own.lateHeartbeats::sum);
    }

    private static Histogram snapshotTimes() {
        return Histogram.ofDurations(TimeUnit.MILLISECONDS.toNanos(100), 10);
    }

    private synchronized void sample() {
        Map<Long, PeerTraffic.Peer> peers = traffic.peers();
        MetricSamples next = new MetricSamples();
        peers.forEach((id, peer) -> {
            String remote = Long.toHexString(id);
            Map<String, String> pair = Map.of("Local", local, REMOTE, remote);
            next.put(ACTIVE, pair, peer.isConnected() ? 1 : 0);
            for (Family family : COUNTERS) {
                Map<String, String> labels =
                        family.label().equals(REMOTE) ? pair : Map.of(family.label(), remote);
                next.put(PREFIX + family.name(), labels, (double) peer.get(family.count()));
            }
            // Start at zero, so that a rate includes the first snapshot.
            histogram(sends, id);
            histogram(receives, id);
            histogram(roundTrips, id);
        });
        measured.removeAll(peers.keySet());
        for (long removed : measured) {
            sends.remove(Long.toHexString(removed));
            receives.remove(Long.toHexString(removed));
            roundTrips.remove(Long.toHexString(removed));
        }
        measured.clear();
        measured.addAll(peers.keySet());
        samples = next;
    }

    private synchronized Histogram histogram(Histograms family, long peer) {
        measured.add(peer);
        return family.of(Long.toHexString(peer));
    }

    @Override
    public void onSnapshotSent(long peer, long nanos) {
        histogram(sends, peer).record(nanos);
    }

    @Override
    public void onSnapshotReceived(long peer, long nanos) {
        histogram(receives, peer).record(nanos);
    }

    @Override
    public void onHeartbeatInterval(long nanos) {
        if (nanos > lateNanos) {
            lateHeartbeats.increment();
        }
    }
}
