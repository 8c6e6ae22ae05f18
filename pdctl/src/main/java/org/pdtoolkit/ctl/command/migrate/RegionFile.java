package org.pdtoolkit.ctl.command.migrate;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.AtomicFile;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.RegionScan;
import org.pdtoolkit.schedule.region.Epoch;
import org.pdtoolkit.schedule.region.KeySpan;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.Region;

/**
 * A cluster's regions and their leaders, as the heartbeats that give them to its successor.
 *
 * <p>After a signature, the file has one record per {@code RegionHeartbeatRequest}, an empty
 * record, and a record with the key ranges that had a route. A record is a four-byte length and its
 * bytes.
 */
record RegionFile(Path path) {
    private static final byte[] SIGNATURE = "pdctl regions 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int PAGE_REGIONS = 4_096;

    /** Marks a heartbeat that no store has sent, for pd-node. */
    private static final String CALLER_COMPONENT = "pdctl-migrate";

    /**
     * TiKV's Raft terms start at 5, so pd-server rejects this heartbeat once the store has sent its
     * own. It would not compare a term of 0.
     */
    private static final int TERM = 1;

    /** Writes the regions that have a leader, one page at a time, and returns their number. */
    long save(LiveCluster cluster) throws IOException {
        ProtoMessage header =
                new ProtoMessage()
                        .with(1, Long.parseUnsignedLong(cluster.id()))
                        .with(4, CALLER_COMPONENT);
        KeyRanges routed = new KeyRanges();
        long count = 0;
        try (AtomicFile file = new AtomicFile(path.toAbsolutePath())) {
            file.open();
            DataOutputStream out = new DataOutputStream(new BufferedOutputStream(file.stream()));
            out.write(SIGNATURE);
            String from = null;
            String reached = !cluster.serves(StoreApi.STORES) ? KeyRanges.END : "";
            while (!reached.equals(KeyRanges.END) && !reached.equals(from)) {
                from = reached;
                for (Region region : page(cluster, from)) {
                    String start = RegionScan.hex(region.startKey());
                    String end = KeyRanges.endKey(RegionScan.hex(region.endKey()));
                    if (region.leader() != null) {
                        routed.add(KeyRanges.max(start, reached), end);
                        if (!isRecreated(region)) {
                            write(out, heartbeat(region).with(1, header).bytes());
                            count++;
                        }
                    }
                    reached = KeyRanges.max(reached, end);
                }
            }
            write(out, new byte[0]);
            write(out, Json.compact(new Trailer(routed.bounds())).getBytes(StandardCharsets.UTF_8));
            out.flush();
            file.sync();
            file.commit();
        }
        return count;
    }

    /** Reads over HTTP, because ScanRegions lacks the sizes, which pd-server schedules by. */
    private static List<Region> page(LiveCluster cluster, String from) {
        String key = HexFormat.of().withPrefix("%").formatHex(KeyRanges.bytes(from));
        Route<?> route = RegionApi.SCAN.query("limit=" + PAGE_REGIONS + "&key=" + key);
        List<Region> page = new ArrayList<>();
        cluster.client()
                .read(
                        "list the regions",
                        route,
                        body -> {
                            page.clear();
                            RegionScan.parse(body, (region, count) -> page.add(region));
                        });
        return page;
    }

    /**
     * PD lets a region from unsafe recovery replace newer ones, so only its store may report it.
     */
    private static boolean isRecreated(Region region) {
        return region.epoch().equals(new Epoch(1, 1)) && !region.span().equals(KeySpan.ALL);
    }

    private static ProtoMessage heartbeat(Region region) {
        ProtoMessage meta =
                new ProtoMessage()
                        .with(1, region.id())
                        .with(2, region.startKey().toArray())
                        .with(3, region.endKey().toArray())
                        .with(
                                4,
                                new ProtoMessage()
                                        .with(1, region.epoch().confVer())
                                        .with(2, region.epoch().version()));
        region.peers().forEach(peer -> meta.with(5, peer(peer)));
        ProtoMessage heartbeat =
                new ProtoMessage()
                        .with(2, meta)
                        .with(3, peer(region.leader()))
                        .with(10, region.flow().sizeMib() << 20)
                        .with(13, region.flow().keys())
                        .with(14, TERM);
        for (Region.DownPeer down : region.downPeers()) {
            heartbeat.with(
                    4, new ProtoMessage().with(1, peer(down.peer())).with(2, down.seconds()));
        }
        region.pendingPeers().forEach(peer -> heartbeat.with(5, peer(peer)));
        return heartbeat;
    }

    private static ProtoMessage peer(Peer peer) {
        return new ProtoMessage()
                .with(1, peer.id())
                .with(2, peer.storeId())
                .with(3, peer.role().ordinal())
                .with(4, peer.witness() ? 1 : 0);
    }

    private static void write(DataOutputStream out, byte[] record) throws IOException {
        out.writeInt(record.length);
        out.write(record);
    }

    /** Reads the whole file, and returns the keys that had a route when it was saved. */
    KeyRanges routed() throws IOException {
        try (DataInputStream in = open()) {
            heartbeats(in).forEach(heartbeat -> {});
            return KeyRanges.of(
                    Json.read(Trailer.class, new String(read(in), StandardCharsets.UTF_8))
                            .routed());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** Passes the encoded heartbeats of the regions that overlap some keys to a function. */
    <T> T stream(KeyRanges keys, Function<Iterator<byte[]>, T> reader) throws IOException {
        try (DataInputStream in = open()) {
            return reader.apply(heartbeats(in).filter(one -> overlaps(one, keys)).iterator());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static boolean overlaps(byte[] heartbeat, KeyRanges keys) {
        ProtoMessage region = new ProtoMessage(heartbeat).message(2);
        return keys.overlaps(
                KeyRanges.hex(region.blob(2)), KeyRanges.endKey(KeyRanges.hex(region.blob(3))));
    }

    private DataInputStream open() throws IOException {
        DataInputStream in =
                new DataInputStream(new BufferedInputStream(Files.newInputStream(path)));
        if (!Arrays.equals(in.readNBytes(SIGNATURE.length), SIGNATURE)) {
            in.close();
            throw new IOException("it was not written by 'pdctl migrate save-regions'");
        }
        return in;
    }

    private static Stream<byte[]> heartbeats(DataInputStream in) {
        return Stream.generate(() -> read(in)).takeWhile(record -> record.length > 0);
    }

    private static byte[] read(DataInputStream in) {
        try {
            byte[] prefix = in.readNBytes(Integer.BYTES);
            int length = prefix.length < Integer.BYTES ? -1 : ByteBuffer.wrap(prefix).getInt();
            byte[] record = in.readNBytes(Math.max(length, 0));
            if (record.length != length) {
                throw new IOException("it is truncated");
            }
            return record;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The end of the file: the bounds of the key ranges that had a region with a leader. */
    private record Trailer(List<String> routed) {}
}
