package org.pdtoolkit.ctl.command.member;

import java.time.Duration;
import java.util.Optional;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RaftApi.RaftState;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberReport;

/** Says what a leader transfer is waiting for, while its request takes longer than usual. */
final class TransferProgress implements AutoCloseable {
    private static final Duration FIRST = Duration.ofSeconds(2);
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Invocation call;
    private final Members members;
    private final String target;
    private final Thread thread = new Thread(this::run, "pdctl-transfer-progress");
    private boolean closed;

    /**
     * Starts reporting.
     *
     * @param target the member's name, or an empty string for the best successor
     */
    TransferProgress(Invocation call, Members members, String target) {
        this.call = call;
        this.members = members;
        this.target = target;
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            Thread.sleep(FIRST.toMillis());
            while (true) {
                try {
                    waitingFor().ifPresent(this::note);
                } catch (CtlException e) {
                    // The request itself reports what goes wrong.
                }
                Thread.sleep(INTERVAL.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Optional<String> waitingFor() {
        return read(members.leader())
                .map(RaftState::succession)
                .flatMap(succession ->
                        succession.candidates().stream()
                                .filter(one -> target.isEmpty() || one.name().equals(target))
                                .findFirst())
                .filter(one -> !one.obstacle().isEmpty())
                .map(one -> "waiting: " + one.name() + " " + one.obstacle() + counts(one.name()));
    }

    private String counts(String name) {
        return read(name)
                .flatMap(own ->
                        read(members.leader())
                                .map(leader ->
                                        " (%d of %d regions)"
                                                .formatted(
                                                        own.regionCount(), leader.regionCount())))
                .orElse("");
    }

    private Optional<RaftState> read(String name) {
        return members.members().stream()
                .filter(member -> member.name().equals(name) && !member.clientUrls().isEmpty())
                .findFirst()
                .map(member -> MemberReport.endpoints(member.clientUrls()))
                .map(call.settings().connection()::withEndpoints)
                .map(connection ->
                        new PdClient(connection).getLocal("get the Raft state", RaftApi.STATE));
    }

    private synchronized void note(String text) {
        if (!closed) {
            call.note(text);
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        thread.interrupt();
    }
}
