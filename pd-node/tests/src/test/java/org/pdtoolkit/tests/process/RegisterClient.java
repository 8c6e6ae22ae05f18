package org.pdtoolkit.tests.process;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.pdtoolkit.tests.check.RegisterHistory;
import org.pdtoolkit.wire.etcdserverpb.Compare;
import org.pdtoolkit.wire.etcdserverpb.KVGrpc;
import org.pdtoolkit.wire.etcdserverpb.RangeRequest;
import org.pdtoolkit.wire.etcdserverpb.RangeResponse;
import org.pdtoolkit.wire.etcdserverpb.TxnRequest;

/**
 * Reads and swaps one etcd key through one member, and records the calls for a linearizability
 * check.
 */
final class RegisterClient {
    private static final ByteString KEY = ByteString.copyFromUtf8("register");
    private static final long PAUSE_NANOS_MAX = 100_000_000;

    private final ManagedChannel member;
    private final RegisterHistory history;
    private final AtomicInteger values;
    private final AtomicInteger swaps = new AtomicInteger();
    private final Thread thread = new Thread(this::run, "register-client");
    private volatile boolean running = true;

    /** The clients of one key share {@code history}, which is also its lock, and {@code values}. */
    RegisterClient(ManagedChannel member, RegisterHistory history, AtomicInteger values) {
        this.member = member;
        this.history = history;
        this.values = values;
        thread.start();
    }

    int swaps() {
        return swaps.get();
    }

    void stop() throws InterruptedException {
        running = false;
        thread.join();
    }

    private void run() {
        while (running) {
            try {
                swap(read());
            } catch (StatusRuntimeException e) {
                member.resetConnectBackoff();
            }
            LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(PAUSE_NANOS_MAX));
        }
    }

    private KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(member).withDeadlineAfter(2, TimeUnit.SECONDS);
    }

    private int read() {
        long start = System.nanoTime();
        RangeResponse found = kv().range(RangeRequest.newBuilder().setKey(KEY).build());
        int value =
                found.getKvsCount() == 0
                        ? RegisterHistory.ABSENT
                        : Integer.parseInt(found.getKvs(0).getValue().toStringUtf8());
        synchronized (history) {
            history.read(start, System.nanoTime(), value);
        }
        return value;
    }

    private void swap(int expected) {
        int value = values.incrementAndGet();
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        Compare.Builder compare = txn.addCompareBuilder().setKey(KEY);
        if (expected == RegisterHistory.ABSENT) {
            compare.setTarget(Compare.CompareTarget.VERSION).setVersion(0);
        } else {
            compare.setTarget(Compare.CompareTarget.VALUE).setValue(encode(expected));
        }
        txn.addSuccessBuilder().getRequestPutBuilder().setKey(KEY).setValue(encode(value));
        long start = System.nanoTime();
        long end;
        try {
            if (!kv().txn(txn.build()).getSucceeded()) {
                return;
            }
            end = System.nanoTime();
            swaps.incrementAndGet();
        } catch (StatusRuntimeException e) {
            end = RegisterHistory.NEVER;
        }
        synchronized (history) {
            history.compareAndSet(start, end, expected, value);
        }
    }

    private static ByteString encode(int value) {
        return ByteString.copyFromUtf8(Integer.toString(value));
    }
}
