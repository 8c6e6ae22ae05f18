package org.pdtoolkit.tests.bench.soak;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.tests.process.NodeProcess;

/** Finds the process that dialed a local connection. Under TLS, the bytes do not show it. */
final class SocketOwner {
    /** Columns of /proc/net/tcp. */
    private static final int LOCAL = 1;

    private static final int REMOTE = 2;
    private static final int INODE = 9;

    private SocketOwner() {}

    /** Returns the node that holds the other end of an accepted socket, if that is still open. */
    static Optional<NodeProcess> callerOf(Socket accepted, Collection<NodeProcess> nodes) {
        String from = ":%04X".formatted(accepted.getPort());
        String to = ":%04X".formatted(accepted.getLocalPort());
        List<String> sockets =
                Stream.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))
                        .filter(Files::exists)
                        .flatMap(SocketOwner::lines)
                        .filter(line -> line.contains(from))
                        .map(line -> line.strip().split(" +", -1))
                        .filter(row -> row[LOCAL].endsWith(from) && row[REMOTE].endsWith(to))
                        .map(row -> "socket:[" + row[INODE] + "]")
                        .toList();
        return nodes.stream()
                .filter(node -> node.isAlive() && holds(node.pid(), sockets))
                .findAny();
    }

    private static Stream<String> lines(Path file) {
        try {
            return Files.readAllLines(file).stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean holds(long pid, List<String> sockets) {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + pid + "/fd"))) {
            return descriptors.map(SocketOwner::target).anyMatch(sockets::contains);
        } catch (IOException | UncheckedIOException exited) {
            return false;
        }
    }

    private static String target(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (IOException closed) {
            return "";
        }
    }
}
