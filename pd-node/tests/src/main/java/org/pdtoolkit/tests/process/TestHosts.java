package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Network namespaces on one bridge, without a route to anywhere else. A cut drops packets silently,
 * by sending them to a hardware address that no host has. Needs iproute2 and root.
 *
 * @param name the namespace of the bridge, and the prefix of the hosts' namespaces
 * @param count the number of hosts, at most nine
 */
public record TestHosts(String name, int count) implements AutoCloseable {
    private static final String NOBODY = "02:00:00:00:97:99";

    /**
     * @throws UnsupportedOperationException if this process cannot create namespaces
     */
    public static TestHosts create(int count) {
        TestHosts hosts = new TestHosts("pdtest" + ProcessHandle.current().pid(), count);
        try {
            ip("netns add " + hosts.name);
        } catch (IllegalStateException | UncheckedIOException e) {
            throw new UnsupportedOperationException(
                    "cannot create a network namespace: " + e.getMessage(), e);
        }
        try {
            hosts.connect();
            return hosts;
        } catch (RuntimeException e) {
            hosts.close();
            throw e;
        }
    }

    private void connect() {
        ip("-n " + name + " link add switch up type bridge");
        for (int host = 0; host < count; host++) {
            ip("netns add " + namespace(host));
            String on = "-n " + namespace(host);
            ip(
                    on
                            + " link add cable address %s type veth peer name port%d netns %s"
                                    .formatted(hardware(host), host, name));
            ip("-n " + name + " link set port" + host + " master switch up");
            ip(on + " address add " + address(host) + "/24 dev cable");
            ip(on + " link set lo up");
            ip(on + " link set cable up");
        }
        mend();
    }

    public static String address(int host) {
        return "10.97.0." + (host + 1);
    }

    private static String hardware(int host) {
        return "02:00:00:00:97:0" + (host + 1);
    }

    public String namespace(int host) {
        return name + "-" + host;
    }

    /** Drops the packets in one direction. */
    public void drop(int from, int to) {
        send(from, to, NOBODY);
    }

    /** Drops the packets in both directions. */
    public void cut(int one, int other) {
        drop(one, other);
        drop(other, one);
    }

    /** Ends all cuts. */
    public void mend() {
        for (int from = 0; from < count; from++) {
            for (int to = 0; to < count; to++) {
                if (from != to) {
                    send(from, to, hardware(to));
                }
            }
        }
    }

    private void send(int from, int to, String hardware) {
        ip(
                "-n %s neighbour replace %s lladdr %s dev cable nud permanent"
                        .formatted(namespace(from), address(to), hardware));
    }

    private static void ip(String arguments) {
        try {
            Process ip =
                    new ProcessBuilder(("ip " + arguments).split(" "))
                            .redirectErrorStream(true)
                            .start();
            String answer =
                    new String(ip.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
            if (ip.waitFor() != 0) {
                throw new IllegalStateException("ip " + arguments + ": " + answer);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    @Override
    public void close() {
        for (int host = 0; host <= count; host++) {
            try {
                ip("netns delete " + (host == count ? name : namespace(host)));
            } catch (IllegalStateException | UncheckedIOException e) {
                continue; // the namespace was never created
            }
        }
    }
}
