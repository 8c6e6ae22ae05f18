package org.pdtoolkit.tests.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Two network namespaces joined by a virtual link that can be cut. While the link is cut, packets
 * are dropped silently, as if the other machine had lost power. Needs Linux, the {@code ip} command
 * and permission to create namespaces.
 *
 * <p>The link is cut by pointing each side's neighbour entry at an unused MAC address.
 */
public final class NetworkLink implements AutoCloseable {
    /** The IP addresses of the two namespaces. */
    public static final List<String> ADDRESSES = List.of("10.97.0.1", "10.97.0.2");

    private static final List<String> HARDWARE = List.of("02:00:00:00:97:01", "02:00:00:00:97:02");
    private static final String NOBODY = "02:00:00:00:97:99";

    private final List<String> namespaces;

    private NetworkLink(List<String> namespaces) {
        this.namespaces = namespaces;
    }

    /**
     * Creates the namespaces and the link.
     *
     * @throws UnsupportedOperationException with the reason, if this machine does not allow that
     */
    public static NetworkLink create() {
        String name = "pdtest" + ProcessHandle.current().pid();
        NetworkLink cable = new NetworkLink(List.of(name + "a", name + "b"));
        try {
            cable.namespaces.forEach(namespace -> ip("netns add " + namespace));
            String end = " address %s netns %s";
            ip(
                    "link add cable"
                            + end.formatted(HARDWARE.get(0), cable.namespace(0))
                            + " type veth peer name cable"
                            + end.formatted(HARDWARE.get(1), cable.namespace(1)));
            for (int side = 0; side < 2; side++) {
                String on = "-n " + cable.namespaces.get(side);
                ip(on + " address add " + ADDRESSES.get(side) + "/24 dev cable");
                ip(on + " link set lo up");
                ip(on + " link set cable up");
            }
            cable.mend();
            return cable;
        } catch (IllegalStateException | UncheckedIOException e) {
            cable.close();
            throw new UnsupportedOperationException(
                    "cannot create a network namespace: " + e.getMessage(), e);
        }
    }

    public String namespace(int side) {
        return namespaces.get(side);
    }

    public void cut() {
        send(NOBODY, NOBODY);
    }

    public void mend() {
        send(HARDWARE.get(1), HARDWARE.get(0));
    }

    private void send(String fromLeft, String fromRight) {
        String neighbour = "-n %s neighbour replace %s lladdr %s dev cable nud permanent";
        ip(neighbour.formatted(namespaces.get(0), ADDRESSES.get(1), fromLeft));
        ip(neighbour.formatted(namespaces.get(1), ADDRESSES.get(0), fromRight));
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

    /**
     * Deletes the namespaces. The kernel removes them, and the link, when their last process exits.
     */
    @Override
    public void close() {
        for (String namespace : namespaces) {
            try {
                ip("netns delete " + namespace);
            } catch (IllegalStateException | UncheckedIOException e) {
                continue; // the namespace was never created
            }
        }
    }
}
