package org.pdtoolkit.ctl.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.Abbreviated;
import org.pdtoolkit.ctl.Bodies;
import org.pdtoolkit.ctl.cli.Context;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.Console;

/** Tests that the prompt identifies the cluster. */
class PromptTest {
    private static final ClusterCache.Snapshot LED =
            new ClusterCache.Snapshot(Abbreviated.read(Members.class, Bodies.members("pd2")), true);

    private static Settings settings(Context context) {
        Connection connection =
                new Connection(
                        Endpoint.parseList("https://10.0.1.5:2379,https://10.0.1.6:2379"),
                        "",
                        "",
                        "",
                        Duration.ofSeconds(1));
        Settings plain = Settings.of(connection);
        return new Settings(
                plain.connection(),
                plain.format(),
                plain.jq(),
                plain.debug(),
                context,
                plain.switches());
    }

    private static Colors colours() {
        Console.Tty tty = new Console.Tty(true, true, true, 80);
        return new Console(
                        InputStream.nullInputStream(),
                        OutputStream.nullOutputStream(),
                        OutputStream.nullOutputStream(),
                        Map.of("TERM", "xterm"),
                        tty)
                .paint();
    }

    @Test
    void anAddressOrTheNameOfTheContextComesFirst() {
        assertEquals("10.0.1.5:2379 (pd2)> ", Prompt.of(settings(Context.NONE), LED, Colors.NONE));
        assertEquals(
                "tokyo (pd2)> ",
                Prompt.of(settings(new Context("tokyo", false, false, "")), LED, Colors.NONE));
        assertEquals(
                "10.0.1.5:2379 (no response)> ",
                Prompt.of(
                        settings(Context.NONE),
                        new ClusterCache.Snapshot(null, false),
                        Colors.NONE));
    }

    @Test
    void productionIsWhiteOnRed() {
        String test = Prompt.of(settings(new Context("tokyo", false, false, "")), LED, colours());
        String production =
                Prompt.of(settings(new Context("tokyo", true, false, "")), LED, colours());

        assertTrue(production.startsWith("\u001b[1;97;41mtokyo\u001b[0m "), production);
        assertTrue(!test.contains(";41m"), test);
    }
}
