package org.pdtoolkit.server.start.discovery;

import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.start.NodeStartException;

/**
 * Exponential backoff after consecutive failures: 2, 4, 8, up to 256 seconds, as in etcd's
 * discovery.
 */
final class Backoff {
    private static final Logger LOG = LogManager.getLogger(Backoff.class);
    private static final int DOUBLINGS_MAX = 8;

    /** Sleeps between retries. Tests substitute an implementation that does not sleep. */
    @FunctionalInterface
    interface Pause {
        void seconds(long seconds) throws InterruptedException;
    }

    private final Pause pause;
    private int failures;

    Backoff(Pause pause) {
        this.pause = pause;
    }

    static Backoff real() {
        return new Backoff(seconds -> Thread.sleep(1_000 * seconds));
    }

    void success() {
        failures = 0;
    }

    /** Logs the failure and sleeps for the next backoff interval. */
    void failure(RegistryUnavailableException cause) {
        failures = Math.min(failures + 1, DOUBLINGS_MAX);
        long seconds = 1L << failures;
        LOG.warn(
                "the discovery service is unavailable: retry-in={}s cause=\"{}\"",
                seconds,
                cause.getMessage());
        try {
            pause.seconds(seconds);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NodeStartException("interrupted while waiting for discovery", e);
        }
    }
}
