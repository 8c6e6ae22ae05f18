package org.pdtoolkit.ctl.command.snapshot;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Failover;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.model.Discovery;
import org.pdtoolkit.ctl.model.HistoryGroup;
import org.pdtoolkit.ctl.model.OnlyCopy;

/**
 * The member to take a snapshot from.
 *
 * <p>etcd's Snapshot RPC returns a member's local state, however old. A member is therefore chosen
 * only after it has served a linearizable read, which proves that it has applied every write
 * committed before the command started.
 *
 * @param revision the member's revision just before the snapshot
 * @param stale whether the member failed the linearizable read
 */
record SnapshotSource(Endpoint endpoint, long revision, boolean stale) {
    static final String ALLOW_STALE = "--allow-stale";

    /**
     * Returns the first endpoint that is up to date.
     *
     * @param allowStale if no endpoint is up to date, whether to return the one with the highest
     *     revision instead of failing
     */
    static SnapshotSource choose(Connection connection, boolean allowStale) {
        if (connection.endpoints().size() > 1) {
            requireOneHistory(connection);
        }
        GrpcCall grpc = GrpcCall.rescuing(connection);
        List<CtlException> failures = new ArrayList<>();
        SnapshotSource newest = null;
        for (Endpoint endpoint : Failover.silentLast(connection.endpoints())) {
            try {
                long local = localRevision(grpc, endpoint);
                if (newest == null || local > newest.revision()) {
                    newest = new SnapshotSource(endpoint, local, true);
                }
                return new SnapshotSource(endpoint, currentRevision(grpc, endpoint), false);
            } catch (CtlException e) {
                Cancellation.check();
                failures.add(e);
            }
        }
        if (newest != null && allowStale) {
            return newest;
        }
        String prefix = "cannot " + SnapshotCommand.SAVE + ": ";
        String causes =
                String.join(
                        "; ",
                        failures.stream().map(e -> e.getMessage().replace(prefix, "")).toList());
        if (newest == null) {
            CtlException first =
                    failures.stream()
                            .filter(e -> e.exit() != ExitCode.CANNOT_CONNECT)
                            .findFirst()
                            .orElse(failures.get(0));
            throw first.reworded(first.exit(), prefix + causes, first.hint());
        }
        throw new CtlException(
                ExitCode.NO_LEADER,
                prefix
                        + "no given member is a voter that reaches a quorum, so the data may be"
                        + " stale: "
                        + causes,
                "pass all members with -u; if the quorum is lost, "
                        + ALLOW_STALE
                        + " saves the newest data that they have");
    }

    /**
     * Keeps a rescue or a backup from saving, say, the empty cluster that runs beside an only copy.
     */
    private static void requireOneHistory(Connection connection) {
        List<String> given = connection.endpoints().stream().map(Endpoint::base).toList();
        List<HistoryGroup> groups =
                HistoryGroup.of(Discovery.read(connection, List.of()).reports()).stream()
                        .filter(group -> !group.blank())
                        .filter(g -> g.reports().stream().anyMatch(r -> given.contains(r.source())))
                        .toList();
        List<OnlyCopy> copies = groups.stream().flatMap(g -> g.onlyCopies().stream()).toList();
        if (groups.size() > 1 && !copies.isEmpty()) {
            OnlyCopy copy = copies.get(0);
            throw CtlException.refused(
                    "cannot %s: the given members belong to %d histories, and the damaged member"
                                    .formatted(SnapshotCommand.SAVE, groups.size())
                            + " %s may hold the only copy of one".formatted(copy.name()),
                    "to save that copy, pass -u " + copy.address());
        }
    }

    /** Returns a member's own revision. A member that refuses reads still reports its status. */
    static long localRevision(GrpcCall grpc, Endpoint endpoint) {
        return revision(grpc, endpoint, "Maintenance/Status", new ProtoMessage());
    }

    /** Counts one key with a linearizable Range request. */
    private static long currentRevision(GrpcCall grpc, Endpoint endpoint) {
        return revision(
                grpc, endpoint, "KV/Range", new ProtoMessage().with(1, "health").with(9, 1));
    }

    private static long revision(
            GrpcCall grpc, Endpoint endpoint, String method, ProtoMessage request) {
        return grpc.ask(SnapshotCommand.SAVE, endpoint, "etcdserverpb." + method, request)
                .message(1)
                .number(3);
    }
}
