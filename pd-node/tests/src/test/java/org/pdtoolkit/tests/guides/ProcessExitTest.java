package org.pdtoolkit.tests.guides;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks {@code is_gone}, with which the scripts wait until a server's ports are free. */
class ProcessExitTest {
    private static final String MAIN_THREAD_EXITS_FIRST =
            """
            python3 -c 'import ctypes, threading, time
            threading.Thread(target=time.sleep, args=[600]).start()
            ctypes.CDLL(None).pthread_exit(None)' >/dev/null 2>&1 &
            until grep -q ') Z' /proc/$!/stat; do kill -0 $!; sleep 0.05; done
            is_gone $! || echo running
            kill -KILL $!
            wait $! 2>/dev/null || true
            is_gone $! && echo gone
            """;

    @Test
    void aProcessIsGoneOnlyAfterItsLastThread(@TempDir Path home) {
        Shell shell = new Shell(home, List.of());
        assumeTrue(!shell.run("command -v python3 || true").isEmpty(), "python3 is not installed");
        String library = ". '" + GuideHost.ROOT.resolve("scripts/lib.sh") + "'\n";
        String output = shell.run(library + MAIN_THREAD_EXITS_FIRST);
        assertTrue(output.startsWith("running") && output.endsWith("gone"), output);
    }
}
