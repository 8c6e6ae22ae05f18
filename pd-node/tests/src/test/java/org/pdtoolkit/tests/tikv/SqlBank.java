package org.pdtoolkit.tests.tikv;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.pdtoolkit.tests.support.Await;

/** Transfers money between accounts in different regions through TiDB, and keeps a ledger. */
final class SqlBank implements AutoCloseable {
    private static final int ACCOUNTS = 10;
    private static final int CLIENTS = 2;
    private static final int OPENING_BALANCE = 1_000;
    private static final String TRANSFER =
            """
            use test; begin pessimistic;
            update account set balance = balance - (%4$d) where id = %2$d;
            update account set balance = balance + (%4$d) where id = %3$d;
            insert into ledger (id, payer, payee, amount) values (%1$d, %2$d, %3$d, %4$d);
            commit;
            select sum(balance) from account; do sleep(0.2);
            """;
    private static final String OPENING_BALANCES =
            """
            select distinct balance
                + (select ifnull(sum(amount), 0) from test.ledger where payer = a.id)
                - (select ifnull(sum(amount), 0) from test.ledger where payee = a.id)
            from test.account a
            """;

    private final TidbProcess tidb;
    private final AtomicInteger ids = new AtomicInteger();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> totals = ConcurrentHashMap.newKeySet();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private volatile boolean running = true;

    /** Creates the tables and starts the transfers. */
    SqlBank(TidbProcess tidb) {
        this.tidb = tidb;
        tidb.sql(
                """
                create table test.account (id int primary key, balance int);
                create table test.ledger (id int primary key, payer int, payee int, amount int);
                split table test.account by (3), (6);
                """);
        for (int id = 0; id < ACCOUNTS; id++) {
            tidb.sql("insert into test.account values (" + id + ", " + OPENING_BALANCE + ")");
        }
        for (int client = 0; client < CLIENTS; client++) {
            Random random = new Random(client);
            Thread thread = new Thread(() -> transfer(random), "sql-bank");
            thread.setDaemon(true);
            thread.start();
        }
    }

    private void transfer(Random random) {
        while (running) {
            int id = ids.incrementAndGet();
            // Locking in the order of the ids avoids deadlocks; the amount has either sign.
            int payer = random.nextInt(ACCOUNTS - 1);
            int payee = random.nextInt(payer + 1, ACCOUNTS);
            try {
                totals.add(
                        tidb.value(TRANSFER.formatted(id, payer, payee, random.nextInt(-50, 50))));
                acknowledged.add(Integer.toString(id));
            } catch (AssertionError failed) {
                failures.add(failed.getMessage());
            }
        }
    }

    /** Waits for further transfers, and checks every total so far, the ledger and the balances. */
    void check() {
        int before = acknowledged.size();
        Await.until("more transfers", () -> acknowledged.size() > before + 10);
        assertEquals(Set.of(Integer.toString(ACCOUNTS * OPENING_BALANCE)), totals);
        Set<String> lost = new HashSet<>(acknowledged);
        tidb.sql("select id from test.ledger").forEach(lost::remove);
        assertEquals(Set.of(), lost);
        assertEquals(Integer.toString(OPENING_BALANCE), tidb.value(OPENING_BALANCES));
    }

    int acknowledged() {
        return acknowledged.size();
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        running = false;
    }
}
