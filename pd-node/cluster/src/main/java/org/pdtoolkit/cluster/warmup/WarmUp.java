package org.pdtoolkit.cluster.warmup;

import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.region.RegionCodec;
import org.pdtoolkit.cluster.region.RegionHeartbeatDecoder;
import org.pdtoolkit.cluster.region.RegionMessages;
import org.pdtoolkit.schedule.RegionChange;
import org.pdtoolkit.schedule.Scheduling;
import org.pdtoolkit.schedule.cluster.Cluster;
import org.pdtoolkit.schedule.cluster.PeerIds;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionReader;
import org.pdtoolkit.wire.pdpb.QueryStats;
import org.pdtoolkit.wire.pdpb.RegionHeartbeatRequest;
import org.pdtoolkit.wire.pdpb.RequestHeader;
import org.pdtoolkit.wire.pdpb.TimeInterval;

/**
 * Runs synthetic region heartbeats through the real code, against a private cluster that is then
 * discarded. The JIT compiler then does its work before the first burst of real heartbeats, such as
 * the one after a failover, instead of competing with that burst for the CPU.
 *
 * <p>Runs on its own thread, "warm-up", which mostly sleeps and exits when the warm-up is done.
 */
public final class WarmUp implements Runnable {
    /**
     * The number of synthetic heartbeats. Exceeds the call count at which the optimizing JIT
     * compiler compiles a method.
     */
    private static final int REPORTS = 100_000;

    /**
     * The smallest cluster that gains from the warm-up. A JVM that is not warm handles a heartbeat
     * from each of this many regions in less time than the warm-up takes.
     */
    private static final int USEFUL_REGIONS_MIN = 10_000;

    private static final int REGIONS = 5_000;
    private static final int STORES = 10;
    private static final int AT_ONCE = 100;

    /**
     * While real regions are changing, the warm-up sleeps this many extra pauses, so that real
     * heartbeats get the CPU first.
     */
    private static final int BUSY_PAUSES = 20;

    private final Scheduling scheduling =
            new Scheduling(new Cluster(() -> PeerIds.NONE, new SplittableRandom(1)));
    private final RegionHeartbeatDecoder report = new RegionHeartbeatDecoder();
    private final BooleanSupplier stopped;
    private final Supplier<RegionReader> real;
    private final long pauseMillis;
    private int reports;

    /** The latest snapshot of the synthetic regions, as clients would see it. */
    private RegionReader snapshot;

    WarmUp(BooleanSupplier stopped, Supplier<RegionReader> real, long pauseMillis) {
        this.real = real;
        this.stopped = stopped;
        this.pauseMillis = pauseMillis;
    }

    /**
     * Returns whether a member needs the warm-up. The leader does not, because it handles real
     * heartbeats.
     *
     * @param regions the number of regions in the member's cache
     */
    public static boolean isUseful(boolean leader, int regions) {
        return !leader && regions >= USEFUL_REGIONS_MIN;
    }

    /**
     * Starts the thread, which runs until it is done or {@code stopped} returns true.
     *
     * @param real supplies a snapshot of the member's real regions; a new instance means that they
     *     have changed
     */
    public static void start(BooleanSupplier stopped, Supplier<RegionReader> real) {
        Thread thread = new Thread(new WarmUp(stopped, real, 10), "warm-up");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        try {
            fromDisk();
            while (reports < REPORTS && !stopped.getAsBoolean()) {
                for (int i = 0; i < AT_ONCE; i++) {
                    handleHeartbeat(message(number(reports), reports / REGIONS));
                    reports++;
                }
                snapshot = scheduling.cluster().regions().snapshot();
                pause();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new IllegalStateException("failed to parse a synthetic heartbeat", e);
        }
    }

    private void pause() throws InterruptedException {
        RegionReader before = real.get();
        Thread.sleep(pauseMillis);
        if (real.get() != before) {
            Thread.sleep(BUSY_PAUSES * pauseMillis);
        }
    }

    /** Adds some regions without a leader, as if they were loaded from disk. */
    private void fromDisk() throws IOException {
        RegionCodec fields = new RegionCodec();
        for (int number = 0; number < REGIONS && !stopped.getAsBoolean(); number += 50) {
            regions().put(fields.decode(Bytes.wrap(RegionCodec.encode(region(number, 0)))));
        }
    }

    /**
     * Maps a heartbeat's sequence number to a region number in shuffled order, because real stores
     * do not send heartbeats in key order.
     */
    private static int number(int report) {
        return (int) (report * 2_654_435_761L % REGIONS);
    }

    /** Returns the regions of the synthetic cluster. */
    RegionIndex regions() {
        return scheduling.cluster().regions();
    }

    private void handleHeartbeat(byte[] message) throws InvalidProtocolBufferException {
        report.read(message);
        Region known = snapshot == null ? null : snapshot.get(report.regionId());
        RegionChange change = scheduling.regionHeartbeat(report.region(known));
        if (change.metadataChanged()) {
            RegionCodec.encode(change.region());
        }
    }

    /**
     * Encodes a synthetic heartbeat for a region. {@code round} counts the passes over all regions:
     * the first pass creates the regions, and later passes change their load, leaders and epochs.
     */
    private static byte[] message(int number, int round) {
        Region region = region(number, round);
        List<Peer> peers = region.peers();
        Peer leader = peers.get(number % 16 == 1 ? round % peers.size() : 0);
        RegionHeartbeatRequest.Builder rest =
                RegionHeartbeatRequest.newBuilder()
                        .setHeader(RequestHeader.newBuilder().setClusterId(1L << 62))
                        .setLeader(RegionMessages.peer(leader))
                        .setTerm(5)
                        .setApproximateSize(64 << 20)
                        .setApproximateKeys(100_000)
                        .setInterval(
                                TimeInterval.newBuilder()
                                        .setStartTimestamp(1_000 + 60L * round)
                                        .setEndTimestamp(1_060 + 60L * round));
        if (number % 3 == 0) {
            rest.setBytesWritten((long) round << 12)
                    .setKeysWritten(round)
                    .setBytesRead((long) round << 13)
                    .setKeysRead(round)
                    .setQueryStats(QueryStats.newBuilder().setPut(round).setGet(round));
        }
        return withRegion(rest.build().toByteArray(), RegionCodec.encode(region));
    }

    private static Region region(int number, int round) {
        long id = 1 + 4L * number;
        Peer[] peers = new Peer[3];
        for (int i = 0; i < peers.length; i++) {
            peers[i] = Peer.voter(id + 1 + i, 1 + (number + i) % STORES);
        }
        return Region.builder(id)
                .span(new KeySpan(key(number), key(number + 1)))
                .epoch(new Epoch(1 + (number % 16 == 0 ? round : 0), 1))
                .peers(List.of(peers))
                .build();
    }

    /** Appends the region field. Protobuf fields can be concatenated in any order. */
    private static byte[] withRegion(byte[] rest, byte[] region) {
        ByteBuffer message = ByteBuffer.allocate(rest.length + 3 + region.length);
        message.put(rest);
        message.put((byte) (RegionHeartbeatRequest.REGION_FIELD_NUMBER << 3 | 2));
        // Write the length as a two-byte varint, even if one byte would be enough.
        message.put((byte) (region.length | 0x80)).put((byte) (region.length >>> 7));
        return message.put(region).array();
    }

    private static Bytes key(int number) {
        return Bytes.utf8("warm-up").concat(Bytes.ofLong(number));
    }
}
