package org.pdtoolkit.server.start;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.cluster.region.IndexThreads;
import org.pdtoolkit.cluster.region.RegionHeartbeatDecoder;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.schedule.region.RegionSource;
import org.pdtoolkit.schedule.region.RegionValidator;
import org.pdtoolkit.storage.support.Directories;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * Lets a member start before a migration has its data (ADR 0027). The migration script puts the
 * previous cluster's regions into the placeholder that stands for the data directory. The member
 * reads them, and waits with closed ports until the script has turned the placeholder into data.
 */
public final class Standby {
    /** The file from {@code pdctl migrate save-regions}. Its presence asks for the standby. */
    static final String REGIONS = "STANDBY";

    /**
     * A directory that the member deletes once it has read the regions. The script waits for that.
     */
    static final String WARM_UP = "WARM-UP";

    private static final Logger LOG = LogManager.getLogger(Standby.class);
    private static final byte[] SIGNATURE = "pdctl regions 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private Standby() {}

    /**
     * Waits for the data if the script has asked for a standby.
     *
     * @param waiting reports a state to the service manager
     * @return the carried regions, which may still be loading; empty without a standby
     * @throws NodeStartException if the standby ends without data
     */
    public static Optional<CompletableFuture<RegionIndex>> await(
            Path dataDir, Consumer<String> waiting) {
        Path file = dataDir.resolve(REGIONS);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        LOG.info("standing by until the migration script provides the data: data-dir={}", dataDir);
        waiting.accept("waiting for the data of a migration");
        try {
            // A member that starts during the pause must vote before it has read a million regions.
            InputStream in = Files.newInputStream(file);
            CompletableFuture<RegionIndex> regions =
                    CompletableFuture.supplyAsync(
                            () -> read(in), task -> new Thread(task, "standby").start());
            Path scratch = dataDir.resolve(WARM_UP);
            if (Files.isDirectory(scratch)) {

                LOG.info("ready for the data: regions={}", regions.join().size());
                Directories.deleteAll(scratch);
            }
            while (EtcdLayout.isPlaceholder(dataDir) && Files.exists(file)) {
                LockSupport.parkNanos(POLL_NANOS);
            }
            // Without this check, a directory that has been moved away would bootstrap a cluster.
            if (EtcdLayout.isPlaceholder(dataDir) || StorageFormat.of(dataDir).isEmpty()) {
                throw new NodeStartException(
                        dataDir
                                + " has received no data from the migration. Run the script from"
                                + " 'pdctl migrate plan' again");
            }
            // The script's last rename must be durable before this member acknowledges anything.
            DurableFiles.syncDirectory(dataDir);
            Files.deleteIfExists(file);
            LOG.info("the migration has provided the data");
            return Optional.of(regions);
        } catch (IOException e) {
            throw new NodeStartException("cannot use the data directory " + dataDir + ": " + e, e);
        }
    }

    /** Returns no regions if the file is unreadable, because pdctl then uploads them. */
    private static RegionIndex read(InputStream file) {
        RegionIndex empty = new RegionIndex();
        List<Region> regions = new ArrayList<>();
        RegionHeartbeatDecoder decoder = new RegionHeartbeatDecoder();
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(file))) {
            if (!Arrays.equals(in.readNBytes(SIGNATURE.length), SIGNATURE)) {
                throw new IOException("it was not written by 'pdctl migrate save-regions'");
            }
            for (int length = in.readInt(); length != 0; length = in.readInt()) {
                byte[] heartbeat = in.readNBytes(Math.max(0, length));
                if (heartbeat.length != length) {
                    throw new IOException("it is truncated");
                }
                decoder.read(heartbeat);
                Region region = decoder.region(null);
                if (decoder.carried() && RegionValidator.problem(region) == null) {
                    empty.share(region, regions.isEmpty() ? null : regions.getLast());
                    regions.add(region);
                }
            }
            return RegionSource.SYNCED.addAll(
                    empty.snapshot(), regions, RegionSource.Listener.NONE, IndexThreads.INSTANCE);
        } catch (IOException e) {
            LOG.warn("ignoring the regions in {}: {}", REGIONS, e.toString());
            return empty;
        }
    }
}
