package org.pdtoolkit.member.peer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Divides the process's limit of open files, so that no client can take the descriptors that the
 * storage and the peers need.
 *
 * @param limit the limit, which the JVM has raised to the hard one
 */
public record OpenFiles(long limit) {
    /** The limit of this process. */
    public static final OpenFiles PROCESS = new OpenFiles(readLimit());

    /** For the jars, the event loops, the storage, the history and the outgoing connections. */
    private static final int OWN_FILES = 384;

    private static final int PEER_CONNECTIONS_MAX = 1_000;

    private static long readLimit() {
        try {
            Matcher soft =
                    Pattern.compile("Max open files +(\\d+)")
                            .matcher(Files.readString(Path.of("/proc/self/limits")));
            return soft.find() ? Long.parseLong(soft.group(1)) : Integer.MAX_VALUE;
        } catch (IOException notLinux) {
            return Integer.MAX_VALUE;
        }
    }

    /** Returns how many connections the peer port accepts. */
    public int peerConnections() {
        return (int) Math.min(PEER_CONNECTIONS_MAX, limit / 8);
    }

    /** Returns how many connections all client ports accept together. */
    public int clientConnections() {
        return (int)
                Math.min(
                        Integer.MAX_VALUE,
                        Math.max(limit / 8, limit - OWN_FILES - peerConnections()));
    }
}
