package org.pdtoolkit.ctl.command.migrate;

import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.GrpcDryRun;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Summary;
import org.pdtoolkit.ctl.cli.UserFiles;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.LeaderRpc;
import org.pdtoolkit.ctl.render.Success;

/**
 * {@code migrate save-regions} and {@code migrate load-regions}. A snapshot holds no regions, and
 * TiKV reports an idle region up to a minute after it has reconnected. Until then, a client without
 * a cached route could not reach the region.
 */
final class RegionTransfer {
    private static final String LOAD = "load the regions";
    private static final String HEARTBEAT = "pdpb.PD/RegionHeartbeat";
    private static final long POLL_MILLIS = 100;
    private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** The status message of both programs for a heartbeat stream that they have read in full. */
    private static final String ALL_READ = "EOF";

    private final Invocation call;
    private final PdClient client;
    private final RegionFile file;
    private KeyRanges missing;

    /** The leader that got the last upload. A failed upload is repeated with each progress note. */
    private Endpoint loaded;

    /** The end of the error message if the last upload failed, otherwise empty. */
    private String uploadFailure = "";

    private RegionTransfer(Invocation call, RegionFile file) throws IOException {
        this.call = call;
        this.client = call.failFastClient();
        this.file = file;
        this.missing = file.routed();
    }

    static void save(Invocation call) {
        String name = UserFiles.expandHome(call, call.argument(0));
        try {
            long count = new RegionFile(Path.of(name)).save(new LiveCluster(call));
            call.show(
                    new Summary(count + " regions saved to file " + name + "\n", new Saved(count)));
        } catch (IOException | InvalidPathException e) {
            throw CtlException.failed(
                    "cannot write " + name + ": " + reason(e), "specify a writable file", e);
        }
    }

    static void load(Invocation call, long waitNanos) {
        String name = UserFiles.expandHome(call, call.argument(0));
        try {
            RegionTransfer transfer = new RegionTransfer(call, new RegionFile(Path.of(name)));
            GrpcDryRun.stopBefore(call, LOAD, HEARTBEAT, null);
            transfer.run(waitNanos);
        } catch (IOException | InvalidPathException e) {
            throw new CtlException(
                    ExitCode.USAGE,
                    "cannot read " + name + ": " + reason(e),
                    "without the file, the stores report their regions within a minute",
                    e);
        }
        call.success(Map.of());
    }

    private static String reason(Exception e) {
        return e instanceof NoSuchFileException ? "no such file or directory" : e.getMessage();
    }

    private void run(long waitNanos) throws IOException {
        long start = System.nanoTime();
        long noted = start;
        for (CtlException problem = attempt(); problem != null; problem = attempt()) {
            Cancellation.check();
            long now = System.nanoTime();
            if (now - start >= waitNanos) {
                throw problem;
            }
            if (now - noted >= PROGRESS_NANOS) {
                call.note("waiting: " + problem.getMessage());
                noted = now;
                loaded = uploadFailure.isEmpty() ? loaded : null;
            }
            client.pause(POLL_MILLIS);
        }
    }

    /** Returns why clients cannot route yet, or {@code null} if they can. */
    private CtlException attempt() throws IOException {
        try {
            Members members = client.members();
            Endpoint leader = LeaderRpc.leader(members, LOAD);
            missing = Routes.missing(client, missing);
            if (!missing.isEmpty() && !leader.equals(loaded)) {
                upload(leader);
                missing = Routes.missing(client, missing);
            }
        } catch (CtlException e) {
            // The same member may come back without the regions.
            loaded = null;
            return e;
        }
        return missing.isEmpty()
                ? null
                : new CtlException(
                        ExitCode.PARTIAL,
                        Routes.describe(missing) + uploadFailure,
                        Routes.NEXT_STEP);
    }

    /**
     * Sends only the regions of missing routes. pd-server would let the others replace a more
     * recent leader that it has synced from another member, because synced regions have no term.
     */
    private void upload(Endpoint leader) throws IOException {
        GrpcCall grpc = new GrpcCall(client.connection());
        String status =
                file.stream(
                        missing, heartbeats -> grpc.upload(LOAD, leader, HEARTBEAT, heartbeats));
        loaded = leader;
        boolean complete = status.isEmpty() || status.endsWith(ALL_READ);
        uploadFailure = complete ? "" : "; the saved regions were not loaded: " + status;
    }

    @Doc(base = Success.class)
    record Saved(@Doc("the number of saved regions") long regions) {}
}
