package org.pdtoolkit.server.start.discovery;

import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.units.Backoff;

/**
 * Exponential backoff after consecutive failures: 2, 4, 8, up to 256 seconds, as in etcd's
 * discovery.
 */
final class RetryPause {
    private static final Logger LOG = LogManager.getLogger(RetryPause.class);

    /** Sleeps between retries. Tests substitute an implementation that does not sleep. */
    @FunctionalInterface
    interface Pause {
        void seconds(long seconds) throws InterruptedException;
    }

    private final Pause pause;
    private final Backoff backoff = new Backoff(2, 256);

    RetryPause(Pause pause) {
        this.pause = pause;
    }

    static RetryPause real() {
        return new RetryPause(seconds -> Thread.sleep(1_000 * seconds));
    }

    void success() {
        backoff.reset();
    }

    /** Logs the failure and sleeps for the next backoff interval. */
    void failure(RegistryUnavailableException cause) {
        long seconds = backoff.onFailure(0);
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
