package org.pdtoolkit.ctl.model;

import java.util.List;
import java.util.function.Function;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The result of reading data that each member keeps for itself, such as its history.
 *
 * @param member the member's name
 * @param value {@code null} if the read failed
 * @param failure why the read failed, or {@code null}
 */
public record MemberRead<T>(String member, T value, CtlException failure) {
    /** Like {@link #all(Connection, Function)}, for members that are already known. */
    public static <T> List<MemberRead<T>> all(
            Connection connection, MemberStates states, Function<PdClient, T> read) {
        List<MemberRead<T>> results =
                ParallelReads.map(
                        states.members().stream()
                                .filter(member -> member.reachable() || !member.name().isEmpty())
                                .toList(),
                        member -> one(connection, member, read));
        if (results.stream().noneMatch(MemberRead::ok)) {
            for (MemberRead<T> result : results) {
                if (result.failure.exit() == ExitCode.PERMISSION) {
                    throw result.failure;
                }
            }
        }
        return results;
    }

    private static <T> MemberRead<T> one(
            Connection connection, MemberStates.Member member, Function<PdClient, T> read) {
        if (!member.reachable()) {
            return new MemberRead<>(member.label(), null, member.failure());
        }
        try {
            PdClient client = new PdClient(connection.withEndpoints(member.endpoints()));
            return new MemberRead<>(member.label(), read.apply(client), null);
        } catch (CtlException e) {
            Cancellation.check();
            return new MemberRead<>(member.label(), null, e);
        }
    }

    public boolean ok() {
        return failure == null;
    }

    /** Returns whether the member lacks the route, as pd-server and older releases do. */
    public boolean unsupported() {
        return failure != null && failure.isMissingRoute();
    }
}
