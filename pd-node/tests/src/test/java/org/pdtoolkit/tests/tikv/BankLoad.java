package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.pdtoolkit.tests.tikv.Bank.Account;
import org.pdtoolkit.tests.tikv.Bank.Outcome;

/**
 * Runs random transfers between accounts, while an auditor thread checks that the total balance is
 * the same in every snapshot.
 *
 * <p>Thread-safe.
 */
final class BankLoad implements AutoCloseable {
    private static final int ACCOUNTS = 200;
    private static final long OPENING_BALANCE = 1_000;
    private static final int WRITERS = 3;
    private static final Duration TRANSFER_PAUSE = Duration.ofMillis(200);
    private static final Duration AUDIT_PAUSE = Duration.ofSeconds(15);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(3);

    private final Bank bank;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<CompletableFuture<Void>> tasks = new ArrayList<>();
    private final Map<Outcome, Integer> outcomes = new EnumMap<>(Outcome.class);
    private final int[] committed = new int[ACCOUNTS];
    private final int[] unknown = new int[ACCOUNTS];
    private int audits;
    private long lastCommitNanos;
    private long longestStallNanos;
    private volatile boolean running = true;

    BankLoad(List<String> pdUrls) {
        bank = new Bank(pdUrls);
    }

    synchronized void start() {
        for (int i = 0; i < ACCOUNTS; i++) {
            int number = i;
            retry(() -> {
                bank.open(number, OPENING_BALANCE);
                return number;
            });
        }
        lastCommitNanos = System.nanoTime();
        for (int i = 0; i < WRITERS; i++) {
            repeat(this::transfer, TRANSFER_PAUSE);
        }
        repeat(this::audit, AUDIT_PAUSE);
    }

    private void repeat(Runnable step, Duration pause) {
        Runnable loop =
                () -> {
                    while (running) {
                        step.run();
                        LockSupport.parkNanos(pause.toNanos());
                    }
                };
        tasks.add(CompletableFuture.runAsync(loop, threads));
    }

    private void transfer() {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int from = random.nextInt(ACCOUNTS);
        int to = (from + random.nextInt(1, ACCOUNTS)) % ACCOUNTS;
        count(bank.transfer(from, to, random.nextInt(1, 100)), from, to);
    }

    private synchronized void count(Outcome outcome, int from, int to) {
        outcomes.merge(outcome, 1, Integer::sum);
        if (outcome == Outcome.COMMITTED) {
            committed[from]++;
            committed[to]++;
            long now = System.nanoTime();
            longestStallNanos = Math.max(longestStallNanos, now - lastCommitNanos);
            lastCommitNanos = now;
        } else if (outcome == Outcome.UNKNOWN) {
            unknown[from]++;
            unknown[to]++;
        }
    }

    /**
     * Reads all accounts at one timestamp. Asserts that the total balance is unchanged and that
     * every acknowledged transfer is included.
     */
    private List<Account> audit() {
        int[] acknowledged;
        synchronized (this) {
            acknowledged = committed.clone();
        }
        long timestamp = retry(bank::timestamp);
        List<Account> accounts = new ArrayList<>();
        for (int i = 0; i < ACCOUNTS; i++) {
            int number = i;
            Account account = retry(() -> bank.read(number, timestamp));
            assertTrue(
                    account.transfers() >= acknowledged[i],
                    "account " + i + " is " + account + " after " + acknowledged[i] + " transfers");
            accounts.add(account);
        }
        assertEquals(ACCOUNTS * OPENING_BALANCE, total(accounts), "total at " + timestamp);
        synchronized (this) {
            audits++;
        }
        return accounts;
    }

    private static long total(List<Account> accounts) {
        return accounts.stream().mapToLong(Account::balance).sum();
    }

    private <T> T retry(Supplier<T> call) {
        long start = System.nanoTime();
        while (true) {
            try {
                return call.get();
            } catch (RuntimeException e) {
                if (threads.isShutdown() || System.nanoTime() - start > RETRY_TIMEOUT.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    /** Throws the failure of a writer or of the auditor, if there is one. */
    void check() {
        tasks.forEach(task -> task.getNow(null));
    }

    Map<String, Integer> failures() {
        return bank.failures();
    }

    synchronized int commits() {
        return outcomes.getOrDefault(Outcome.COMMITTED, 0);
    }

    /** Stops the load, audits once more and returns the total. */
    long finish() {
        running = false;
        tasks.forEach(CompletableFuture::join);
        List<Account> accounts = audit();
        for (int i = 0; i < ACCOUNTS; i++) {
            assertTrue(
                    accounts.get(i).transfers() <= committed[i] + unknown[i],
                    "account " + i + " has an aborted transfer: " + accounts.get(i));
        }
        return total(accounts);
    }

    @Override
    public synchronized String toString() {
        return "transfers %s, %d audits, longest time without a commit %d ms"
                .formatted(outcomes, audits, Duration.ofNanos(longestStallNanos).toMillis());
    }

    @Override
    public void close() {
        running = false;
        threads.shutdownNow();
        bank.close();
    }
}
