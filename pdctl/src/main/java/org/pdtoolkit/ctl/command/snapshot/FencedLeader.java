package org.pdtoolkit.ctl.command.snapshot;

import java.util.function.Predicate;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;

/**
 * A Raft leader whose followers have been stopped for a migration, so that it commits nothing more.
 *
 * <p>The caller first stops all members but a bare quorum, and then reads the leader's term. Any
 * later election needs the vote of that leader and raises its term. If the term is unchanged after
 * the other members have stopped, the leader has therefore committed every acknowledged write.
 */
final class FencedLeader {
    static final String OPTION = "--fenced-term";

    private static final long POLL_MILLIS = 20;
    private static final int COMMIT_INDEX = 5;
    private static final int TERM = 6;
    private static final int APPLIED_INDEX = 7;

    private final GrpcCall grpc;
    private final Endpoint endpoint;
    private final long term;
    private long commitIndex;

    private FencedLeader(Connection connection, long term) {
        this.grpc = new GrpcCall(connection);
        this.endpoint = connection.endpoints().get(0);
        this.term = term;
    }

    /** Waits until the connection's only member has applied its committed entries. */
    static FencedLeader await(Connection connection, String term) {
        if (!term.matches("[1-9][0-9]{0,17}") || connection.endpoints().size() != 1) {
            throw CtlException.usage(
                    OPTION + " needs a Raft term, and -u with only that term's leader",
                    "this option is for the script from 'pdctl migrate plan'");
        }
        FencedLeader leader = new FencedLeader(connection, Long.parseLong(term));
        Predicate<ProtoMessage> applied =
                state -> state.number(APPLIED_INDEX) >= state.number(COMMIT_INDEX);
        ProtoMessage status =
                Poller.until(
                        new PdClient(connection),
                        connection.timeout(),
                        POLL_MILLIS,
                        leader::status,
                        applied);
        if (!applied.test(status)) {
            throw leader.refused("has not applied all committed entries");
        }
        leader.commitIndex = status.number(COMMIT_INDEX);
        return leader;
    }

    SnapshotSource source() {
        return new SnapshotSource(endpoint, SnapshotSource.localRevision(grpc, endpoint), false);
    }

    /** Throws if the member has committed an entry since {@link #await}. */
    void requireUnchanged() {
        if (status().number(COMMIT_INDEX) != commitIndex) {
            throw refused("still commits writes");
        }
    }

    private ProtoMessage status() {
        ProtoMessage status =
                grpc.ask(
                        SnapshotCommand.SAVE,
                        endpoint,
                        "etcdserverpb.Maintenance/Status",
                        new ProtoMessage());
        if (status.number(TERM) != term) {
            throw refused("is in term " + status.number(TERM) + ", not " + term);
        }
        return status;
    }

    private CtlException refused(String why) {
        return CtlException.refused(
                "cannot "
                        + SnapshotCommand.SAVE
                        + ": "
                        + endpoint
                        + " "
                        + why
                        + ", so the snapshot could lack acknowledged writes",
                "run the migration script again");
    }
}
