package org.pdtoolkit.server;

import org.pdtoolkit.cluster.resource.ResourceGroups;
import org.pdtoolkit.placement.PlacementConfig;
import org.pdtoolkit.placement.driver.Rehearsal;

/**
 * Learns the part of the PD leader soon after the start, so that this member takes over quickly
 * when it has to.
 *
 * <p>Thread: its own, "rehearsal", which rests most of the time and ends by itself.
 */
final class Understudy implements Runnable {
    /** The start itself needs the processors more. */
    private static final int BEGIN_MILLIS = 1_000;

    private static final int REHEARSALS = 20;
    private static final int PAUSE_MILLIS = 10;

    private final PlacementConfig config;

    private Understudy(PlacementConfig config) {
        this.config = config;
    }

    static void start(PlacementConfig config) {
        Thread thread = new Thread(new Understudy(config), "rehearsal");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void run() {
        try {
            Thread.sleep(BEGIN_MILLIS);
            Rehearsal rehearsal = new Rehearsal(config);
            for (int i = 0; i < REHEARSALS; i++) {
                rehearsal.play();
                ResourceGroups.rehearse();
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
