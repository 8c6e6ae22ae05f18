package org.pdtoolkit.ctl.command.member;

import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.render.RecordView;
import org.pdtoolkit.units.GoDuration;

/** {@code ping}: measures the response time of a member. */
public final class PingCommand {
    private static final String COUNT = "--count";
    private static final int COUNT_MAX = 1_000_000;

    private static final long PAUSE_MILLIS = 1_000;

    private PingCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "ping", "Measures the response time of a PD member.", PingCommand::run)
                .schema(Ping.class)
                .option(COUNT, "N", "number of pings, one per second")
                .about(
                        "Pings the first address that responds, which need not be the"
                                + " leader. Each time includes connecting. One unmeasured warm-up"
                                + " request is sent first.")
                .example("pdctl ping", "pdctl ping --count 10");
    }

    private static void run(Invocation call) {
        int count = count(call.option(COUNT));
        PdClient client = call.client();
        // Send an untimed warm-up request first. Class loading would otherwise dominate the
        // measured time.
        ping(client);
        for (int i = 0; i < count; i++) {
            if (i > 0) {
                client.pause(PAUSE_MILLIS);
            }
            long from = System.nanoTime();
            Response answer = ping(client);
            call.show(new Ping(answer.from().toString(), System.nanoTime() - from));
        }
    }

    private static Response ping(PdClient client) {
        return client.callLocal("ping PD", MemberApi.PING);
    }

    private static int count(String text) {
        if (text == null) {
            return 1;
        }
        if (text.matches("[1-9]\\d{0,6}") && Integer.parseInt(text) <= COUNT_MAX) {
            return Integer.parseInt(text);
        }
        throw CtlException.invalid(text, "--count", "1 to " + COUNT_MAX, "pdctl ping --count 10");
    }

    private record Ping(String endpoint, long nanoseconds) implements RecordView {
        @Override
        public String raw() {
            return "time: " + GoDuration.formatNanos(nanoseconds) + "\n";
        }
    }
}
