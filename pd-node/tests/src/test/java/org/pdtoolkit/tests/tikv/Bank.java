package org.pdtoolkit.tests.tikv;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ThreadLocalRandom;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.common.region.RegionStoreClient;
import org.tikv.common.util.BackOffer;
import org.tikv.common.util.ConcreteBackOffer;
import org.tikv.kvproto.Kvrpcpb.Mutation;
import org.tikv.kvproto.Kvrpcpb.Op;
import org.tikv.shade.com.google.protobuf.ByteString;

/**
 * Bank accounts in TiKV, changed by optimistic two-phase transactions. Like {@link TikvClient},
 * this class keeps the types of TiKV's Java client out of the test class.
 *
 * <p>Thread-safe.
 */
final class Bank implements AutoCloseable {
    private static final int RPC_TIMEOUT_MILLIS = 10_000;
    private static final int BACKOFF_MILLIS = 20_000;
    private static final long LOCK_TTL_MILLIS = 5_000;

    /**
     * The size of an account's value. Every MVCC version is kept, so large values make the regions
     * grow and split.
     */
    private static final int VALUE_BYTES = 4096;

    private final TiSession session;
    private final Map<String, Integer> failures = new ConcurrentSkipListMap<>();

    /**
     * An account.
     *
     * @param transfers number of committed transfers from or to the account
     */
    record Account(long balance, long transfers) {
        Account plus(long amount) {
            return new Account(balance + amount, transfers + 1);
        }
    }

    enum Outcome {
        COMMITTED,
        /** The transfer failed before its commit request was sent. */
        ABORTED,
        /** The commit request was sent but not acknowledged, so the transfer may have committed. */
        UNKNOWN
    }

    Bank(List<String> pdUrls) {
        String addresses = String.join(",", pdUrls).replace("http://", "");
        TiConfiguration settings = TiConfiguration.createDefault(addresses);
        settings.setWarmUpEnable(false);
        settings.setEnableGrpcForward(false);
        settings.setTimeout(RPC_TIMEOUT_MILLIS);
        session = TiSession.create(settings);
    }

    long timestamp() {
        return session.getPDClient().getTimestamp(backOff()).getVersion();
    }

    /** Creates an account. Throws unless the creation is known to have succeeded. */
    void open(int number, long balance) {
        long start = timestamp();
        prewrite(number, number, new Account(balance, 0), start);
        commit(number, start, timestamp());
    }

    /** Reads an account at a timestamp, resolving the locks of earlier transactions. */
    Account read(int number, long timestamp) {
        ByteString stored = client(number).get(backOff(), key(number), timestamp);
        if (stored.isEmpty()) {
            throw new AssertionError("account " + number + " is missing at " + timestamp);
        }
        ByteBuffer value = stored.asReadOnlyByteBuffer();
        return new Account(value.getLong(), value.getLong());
    }

    Outcome transfer(int from, int to, long amount) {
        long start;
        long commit;
        try {
            start = timestamp();
            Account source = read(from, start);
            Account target = read(to, start);
            prewrite(from, from, source.plus(-amount), start);
            prewrite(from, to, target.plus(amount), start);
            commit = timestamp();
        } catch (RuntimeException e) {
            count(e);
            return Outcome.ABORTED;
        }
        if (commit <= start) {
            throw new AssertionError("timestamp " + commit + " was issued after " + start);
        }
        Outcome outcome = Outcome.UNKNOWN;
        try {
            commit(from, start, commit);
            outcome = Outcome.COMMITTED;
            commit(to, start, commit);
            return outcome;
        } catch (RuntimeException e) {
            // Count the failure but continue: only the commit of the primary key determines the
            // outcome. The next reader resolves any remaining lock.
            count(e);
            return outcome;
        }
    }

    private void count(RuntimeException failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = cause.toString().replaceAll("\\d+", "N").replaceAll("\\s+", " ");
        failures.merge(message.substring(0, Math.min(message.length(), 100)), 1, Integer::sum);
    }

    /** Returns how many transfers failed for each cause. */
    Map<String, Integer> failures() {
        return failures;
    }

    private void prewrite(int primary, int number, Account account, long start) {
        byte[] value = new byte[VALUE_BYTES];
        ThreadLocalRandom.current().nextBytes(value);
        ByteBuffer.wrap(value).putLong(account.balance()).putLong(account.transfers());
        Mutation put =
                Mutation.newBuilder()
                        .setOp(Op.Put)
                        .setKey(key(number))
                        .setValue(ByteString.copyFrom(value))
                        .build();
        client(number).prewrite(backOff(), key(primary), List.of(put), start, LOCK_TTL_MILLIS);
    }

    private void commit(int number, long start, long commit) {
        client(number).commit(backOff(), List.of(key(number)), start, commit);
    }

    private RegionStoreClient client(int number) {
        return session.getRegionStoreClientBuilder().build(key(number), backOff());
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8(String.format(Locale.ROOT, "account%04d", number));
    }

    private static BackOffer backOff() {
        return ConcreteBackOffer.newCustomBackOff(BACKOFF_MILLIS);
    }

    @Override
    public void close() {
        try {
            session.close();
        } catch (Exception e) {
            throw new IllegalStateException("cannot close the TiKV session", e);
        }
    }
}
