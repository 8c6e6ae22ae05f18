package org.pdtoolkit.pdapi.grpc;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.pdtoolkit.cluster.support.ScriptedPlacement;
import org.pdtoolkit.net.member.MemberDialer;
import org.pdtoolkit.pdapi.grpc.member.IdCalls;
import org.pdtoolkit.pdapi.grpc.member.MemberCalls;
import org.pdtoolkit.pdapi.grpc.store.BootstrapCalls;
import org.pdtoolkit.pdapi.grpc.tso.AllocatorCalls;
import org.pdtoolkit.pdapi.grpc.tso.TsoCalls;
import org.pdtoolkit.pdapi.grpc.tso.TsoCounters;

/**
 * Builds gRPC handlers for tests, backed by a fake of the placement layer (leadership, ids and
 * timestamps).
 */
public final class PdCallsOf {
    /** Makes a leader that does not serve refuse calls at once. */
    public static final LeaderWait NO_WAIT = () -> CompletableFuture.completedFuture(null);

    private PdCallsOf() {}

    public static PdServices services(
            ScriptedPlacement placement,
            long memberId,
            ScheduledExecutorService timer,
            TsoCounters counters) {
        return services(
                placement,
                memberId,
                timer,
                counters,
                new LeaderChange(placement, timer, id -> false, Duration.ofSeconds(1)));
    }

    static PdServices services(
            ScriptedPlacement placement,
            long memberId,
            ScheduledExecutorService timer,
            TsoCounters counters,
            LeaderChange change) {
        return new PdServices(
                CallAdmission.of(placement, placement, change::awaitLeader),
                memberId,
                List.of(
                        new MemberCalls(placement, placement, change),
                        new TsoCalls(
                                placement,
                                placement,
                                placement,
                                change,
                                timer,
                                counters,
                                new TsoCalls.Tuning(true, true),
                                MemberDialer.ofClient(Optional.empty()).connections("test")::to),
                        new AllocatorCalls(placement, placement),
                        new IdCalls(placement),
                        new BootstrapCalls(
                                placement,
                                () -> 3,
                                store -> CompletableFuture.completedFuture(null))),
                MemberDialer.ofClient(Optional.empty()));
    }
}
