package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the HTTP client with each kind of response framing and with malformed responses. */
class WireTest {
    /**
     * Runs pdctl against a server that sends the response a few bytes at a time and then closes.
     */
    private static Cli ask(String answer, int bytesAtOnce, int pauseMillis, String... more)
            throws IOException, InterruptedException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread thread = new Thread(() -> serve(server, answer, bytesAtOnce, pauseMillis));
            thread.start();
            String url = "http://127.0.0.1:" + server.getLocalPort();
            String[] words = ("-u " + url + " " + String.join(" ", more) + " member").split(" +");
            Cli cli = Cli.run(words);
            thread.join();
            return cli;
        }
    }

    private static void serve(ServerSocket server, String answer, int atOnce, int pauseMillis) {
        try (Socket socket = server.accept()) {
            byte[] request = new byte[4096];
            int length = socket.getInputStream().read(request);
            assertTrue(length > 0);
            byte[] bytes = answer.getBytes(StandardCharsets.UTF_8);
            for (int from = 0; from < bytes.length; from += atOnce) {
                int count = Math.min(atOnce, bytes.length - from);
                socket.getOutputStream().write(bytes, from, count);
                Thread.sleep(pauseMillis);
            }
        } catch (IOException | InterruptedException e) {
            // The client closed the connection.
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    HEAD                                             | BODY
                    HTTP/1.1 200 OK/content-length: 3                | [ ]and more
                    HTTP/1.1 200 OK                                  | [ ]
                    HTTP/1.0 200 OK/Server: old                      | [ ]
                    HTTP/1.1 200 OK/Transfer-Encoding: chunked       | 1/[/2;x=y/ ]/0/Late: 1//
                    HTTP/1.1 100 Go on//HTTP/1.1 200/Content-Length:3| [ ]
                    """)
    void everyFormOfAnAnswerIsRead(String head, String body) throws Exception {
        String answer = (head + "//" + body).replace("/", "\r\n").replace("HTTP\r\n", "HTTP/");

        assertEquals(new Cli(0, "[ ]\n", ""), ask(answer, 1000, 0));
        assertEquals(new Cli(0, "[ ]\n", ""), ask(answer, 1, 0));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    ANSWER                                               | SAYS
                    HTTP/1.1 200 OK/Content-Length: 9//[ ]               | is truncated
                    HTTP/1.1 200 OK/Transfer-Encoding: chunked//9/[ ]    | is truncated
                    HTTP/1.1 200 OK/Transfer-Encoding: chunked//3/[ ]/   | is truncated
                    HTTP/1.1 200 OK/Transfer-Encoding: chunked//x/[ ]/   | is not HTTP
                    HTTP/1.1 200 OK/Content-Length: -1//[ ]              | is not HTTP
                    HTTP/1.1 200 OK/Transfer-Encoding: chunked//1/[/0    | is truncated
                    ''                                                   | without a response
                    HTTP/1.1 200 OK/Content-Le                           | is truncated
                    SSH-2.0-OpenSSH_9.2/                                 | is not HTTP
                    """)
    void incompleteResponseIsRejected(String answer, String says) throws Exception {
        Cli cli = ask(answer.replace("/", "\r\n").replace("HTTP\r\n", "HTTP/"), 1000, 0);

        assertEquals(4, cli.exit(), cli.err());
        assertEquals("", cli.out());
        assertTrue(cli.err().contains(says), cli.err());
    }

    @Test
    void anAnswerThatTricklesInMeetsTheTimeLimitToo() throws Exception {
        String answer = "HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n" + " ".repeat(100);

        Cli cli = ask(answer, 1, 20, "--timeout", "1s");

        assertEquals(5, cli.exit(), cli.err());
        assertEquals("", cli.out());
    }
}
