package org.pdtoolkit.tests.sim;

import java.util.concurrent.Executor;

/** Runs tasks in order, each after a random delay, as a thread or a TCP connection does. */
final class Lane implements Executor {
    private final World world;
    private final String name;
    private final long delayMax;
    private long freeAt;

    Lane(World world, String name, long delayMax) {
        this.world = world;
        this.name = name;
        this.delayMax = delayMax;
    }

    @Override
    public void execute(Runnable task) {
        freeAt = Math.max(freeAt, world.now() + world.between(1, delayMax));
        world.at(freeAt - world.now(), name, task);
    }

    /** Holds back the tasks that are submitted during the next {@code nanos}. */
    void stall(long nanos) {
        freeAt = Math.max(freeAt, world.now() + nanos);
    }
}
