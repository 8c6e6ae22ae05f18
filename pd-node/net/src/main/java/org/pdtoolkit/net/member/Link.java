package org.pdtoolkit.net.member;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.net.InetAddress;
import java.time.Duration;

/**
 * One connection to one address, at which the {@link MemberProbe} has found the right member. It is
 * never reopened, because another server may have the address by then.
 *
 * <p>Thread-safe.
 */
final class Link {
    private final String url;
    private final InetAddress address;
    private final ManagedChannel channel;
    private volatile long confirmedNanos = System.nanoTime();

    Link(String url, InetAddress address, ManagedChannel channel) {
        this.url = url;
        this.address = address;
        this.channel = channel;
        channel.notifyWhenStateChanged(ConnectivityState.READY, channel::shutdown);
    }

    String url() {
        return url;
    }

    InetAddress address() {
        return address;
    }

    ManagedChannel channel() {
        return channel;
    }

    boolean isUp() {
        return !channel.isShutdown() && channel.getState(false) == ConnectivityState.READY;
    }

    /** Records that the member has just responded. */
    void confirm() {
        confirmedNanos = System.nanoTime();
    }

    boolean wasConfirmedWithin(Duration age) {
        return System.nanoTime() - confirmedNanos < age.toNanos();
    }
}
