package org.pdtoolkit.tests.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.pdtoolkit.tests.etcd.JetcdClients.bytes;
import static org.pdtoolkit.tests.etcd.JetcdClients.get;
import static org.pdtoolkit.tests.etcd.JetcdClients.refusal;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Lock;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.kv.DeleteResponse;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lease.LeaseTimeToLiveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.net.support.Certificates;
import org.pdtoolkit.tests.process.ProcessCluster;
import org.pdtoolkit.tests.support.Await;
import org.pdtoolkit.tests.support.ClusterSpec;
import org.pdtoolkit.tests.support.Elections;

/**
 * Tests keys, transactions, leases, watches, locks and elections with jetcd. The last test uses all
 * of them across a leader kill.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class JetcdTest {
    private static final long TTL = 300;

    @AutoClose private static ProcessCluster cluster;
    @AutoClose private static JetcdClients clients;

    JetcdClients.Transport transport() {
        return JetcdClients.Transport.PLAIN;
    }

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        Certificates certificates = Certificates.issue();
        ClusterSpec spec =
                ClusterSpec.of(List.of("file", "h2", "file"), directory)
                        .flags(Elections.slowWith("--etcd-only"));
        cluster = transport().cluster(spec, certificates);
        cluster.start();
        cluster.awaitReady();
        clients = new JetcdClients(cluster, certificates);
    }

    private static long lease(Client client) throws Exception {
        return get(client.getLeaseClient().grant(TTL)).getID();
    }

    private static PutOption on(long lease) {
        return PutOption.builder().withLeaseId(lease).build();
    }

    // ---- keys and leases ----------------------------------------------------------------------

    @ParameterizedTest
    @ValueSource(strings = {"pd1", "pd2", "pd3"})
    void everyMemberServesKeysAndLeases(String member) throws Exception {
        try (Client one = clients.clientOf(member)) {
            KV kv = one.getKVClient();
            ByteSequence key = bytes("member/" + member);
            long first = get(kv.put(key, bytes("1"))).getHeader().getRevision();
            GetResponse found = get(kv.get(key));
            assertEquals(first, found.getKvs().get(0).getCreateRevision());
            assertEquals(bytes("1"), found.getKvs().get(0).getValue());

            Lease leases = one.getLeaseClient();
            long id = lease(one);
            get(kv.put(key, bytes("2"), on(id)));
            // Only the leader tracks lease expiry, so the two followers must forward this call.
            assertEquals(TTL, get(leases.keepAliveOnce(id)).getTTL());
            LeaseTimeToLiveResponse left =
                    get(leases.timeToLive(id, LeaseOption.builder().withAttachedKeys().build()));
            assertTrue(left.getTTL() > 0 && left.getTTL() <= TTL, "" + left.getTTL());
            assertEquals(TTL, left.getGrantedTTL());
            assertEquals(List.of(key), left.getKeys());
            BlockingQueue<LeaseKeepAliveResponse> renewals = new LinkedBlockingQueue<>();
            try (CloseableClient renewer =
                    leases.keepAlive(id, Observers.observer(renewals::add))) {
                assertNotNull(renewer);
                assertEquals(TTL, renewals.poll(Await.SECONDS, TimeUnit.SECONDS).getTTL());
            }
            get(leases.revoke(id));
            assertEquals(0, get(kv.get(key)).getCount());
            assertEquals(
                    "NOT_FOUND: etcdserver: requested lease not found",
                    refusal(leases.keepAliveOnce(id)));
        }
    }

    @Test
    void rangesDeletionsAndCompactionAnswerAsEtcd(TestInfo test) throws Exception {
        KV kv = clients.client().getKVClient();
        String prefix = test.getDisplayName();
        for (String name : List.of("b", "c", "a")) {
            get(kv.put(bytes(prefix + name), bytes(name)));
        }
        GetOption newestFirst =
                GetOption.builder()
                        .isPrefix(true)
                        .withSortField(GetOption.SortTarget.MOD)
                        .withSortOrder(GetOption.SortOrder.DESCEND)
                        .withLimit(2)
                        .build();
        GetResponse found = get(kv.get(bytes(prefix), newestFirst));
        assertEquals(
                List.of(bytes("a"), bytes("c")),
                found.getKvs().stream().map(KeyValue::getValue).toList());
        assertEquals(3, found.getCount());
        assertTrue(found.isMore());
        DeleteResponse deleted =
                get(
                        kv.delete(
                                bytes(prefix),
                                DeleteOption.builder().isPrefix(true).withPrevKV(true).build()));
        assertEquals(3, deleted.getDeleted());
        assertEquals(bytes("a"), deleted.getPrevKvs().get(0).getValue());
        long revision = deleted.getHeader().getRevision();
        get(kv.compact(revision, CompactOption.builder().withCompactPhysical(true).build()));
        String compacted = "OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted";
        GetOption old = GetOption.builder().withRevision(revision - 1).build();
        assertEquals(compacted, refusal(kv.get(bytes("a"), old)));
        assertEquals(compacted, refusal(kv.compact(revision)));
    }

    @Test
    void aTransactionTakesTheBranchItsComparesChoose(TestInfo test) throws Exception {
        KV kv = clients.client().getKVClient();
        ByteSequence key = bytes(test.getDisplayName());
        Cmp absent = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0));
        Op put = Op.put(key, bytes("mine"), PutOption.DEFAULT);
        Op look = Op.get(key, GetOption.DEFAULT);
        TxnResponse first = get(kv.txn().If(absent).Then(put, look).Else(look).commit());
        assertTrue(first.isSucceeded());
        assertEquals(bytes("mine"), first.getGetResponses().get(0).getKvs().get(0).getValue());
        TxnResponse second = get(kv.txn().If(absent).Then(put).Else(look).commit());
        assertFalse(second.isSucceeded());
        assertEquals(first.getHeader().getRevision(), second.getHeader().getRevision());
        Op inner = Op.txn(new Cmp[] {absent}, new Op[] {put}, new Op[] {look});
        TxnResponse nested = get(kv.txn().Then(inner).commit()).getTxnResponses().get(0);
        assertFalse(nested.isSucceeded());
        assertEquals(bytes("mine"), nested.getGetResponses().get(0).getKvs().get(0).getValue());
        assertEquals(
                "INVALID_ARGUMENT: etcdserver: duplicate key given in txn request",
                refusal(kv.txn().Then(put, put).commit()));
    }

    // ---- locks and elections ------------------------------------------------------------------

    @Test
    void aLockHasOneHolder() throws Exception {
        Client client = clients.client();
        Lock locks = client.getLockClient();
        LockResponse held = get(locks.lock(bytes("L"), lease(client)));
        CompletableFuture<LockResponse> second = locks.lock(bytes("L"), lease(client));
        assertTrue(held.getKey().toString(StandardCharsets.UTF_8).startsWith("L/"));
        awaitKeys(client, "L/", 2);
        assertFalse(second.isDone());
        get(locks.unlock(held.getKey()));
        get(locks.unlock(get(second).getKey()));
    }

    @Test
    void anElectionHasOneLeader() throws Exception {
        Client client = clients.client();
        Election election = client.getElectionClient();
        CampaignResponse first = get(election.campaign(bytes("E"), lease(client), bytes("one")));
        CompletableFuture<CampaignResponse> second =
                election.campaign(bytes("E"), lease(client), bytes("two"));
        assertEquals(bytes("one"), get(election.leader(bytes("E"))).getKv().getValue());
        LeaderKey leader = first.getLeader();
        get(election.proclaim(leader, bytes("news")));
        assertEquals(bytes("news"), get(election.leader(bytes("E"))).getKv().getValue());
        awaitKeys(client, "E/", 2);
        assertFalse(second.isDone());
        get(election.resign(leader));
        LeaderKey next = get(second).getLeader();
        assertEquals(bytes("two"), get(election.leader(bytes("E"))).getKv().getValue());
        get(election.resign(next));
    }

    /**
     * Waits for {@code count} keys under the prefix. A lock or election waiter is queued once its
     * key exists.
     */
    private static void awaitKeys(Client client, String prefix, int count) throws Exception {
        KV kv = client.getKVClient();
        GetOption all = GetOption.builder().isPrefix(true).withCountOnly(true).build();
        Await.until(
                count + " keys under " + prefix,
                () -> kv.get(bytes(prefix), all).join().getCount() == count);
    }

    // ---- a killed leader ----------------------------------------------------------------------

    /**
     * Tests that leased keys, locks, elections and their waiters survive a leader kill, and that a
     * watch receives each event exactly once.
     */
    @Test
    @Order(Integer.MAX_VALUE)
    void nothingIsLostWhenTheLeaderIsKilled() throws Exception {
        String leader = clients.leader();
        List<Client> watchers = new ArrayList<>();
        try (Client survivors = clients.client(clients.urlsWithout(leader))) {
            Waiting waiting = new Waiting(clients.client(), survivors);
            long from = get(survivors.getKVClient().get(bytes("w"))).getHeader().getRevision();
            List<List<String>> seen = new ArrayList<>();
            for (var node : cluster.nodes()) {
                Client watcher = clients.clientFrom(node.name()).build();
                watchers.add(watcher);
                seen.add(watch(watcher, from + 1));
            }
            List<String> written = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                if (i == 50) {
                    cluster.node(leader).kill();
                }
                String key = "w/" + i;
                createWithRetries(survivors.getKVClient(), bytes(key));
                written.add("PUT " + key);
            }
            seen.add(watch(survivors, from + 1));
            for (List<String> events : seen) {
                Await.until("all events", () -> events.size() >= written.size());
                assertEquals(written, events);
            }
            waiting.assertSurvived();
        } finally {
            watchers.forEach(Client::close);
        }
    }

    /** Returns a list that collects the type and key of each event as it arrives. */
    private static List<String> watch(Client client, long from) {
        List<String> seen = Collections.synchronizedList(new ArrayList<>());
        WatchOption option = WatchOption.builder().isPrefix(true).withRevision(from).build();
        client.getWatchClient()
                .watch(
                        bytes("w/"),
                        option,
                        response -> response.getEvents().forEach(event -> seen.add(text(event))));
        return seen;
    }

    private static String text(WatchEvent event) {
        return event.getEventType() + " " + event.getKeyValue().getKey();
    }

    /**
     * Creates a key, retrying on failure. The key is written at most once, even if a retry follows
     * a successful attempt.
     */
    private static void createWithRetries(KV kv, ByteSequence key) {
        Cmp absent = new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0));
        Op put = Op.put(key, key, PutOption.DEFAULT);
        JetcdClients.untilDone("key " + key, () -> kv.txn().If(absent).Then(put).commit());
    }

    /**
     * The state that must survive the leader kill: a leased key, and a lock and an election with
     * one waiting client each.
     */
    private static final class Waiting {
        private final Client survivors;
        private final long lease;
        private final LockResponse held;
        private final LeaderKey elected;
        private final CompletableFuture<LockResponse> nextHolder;
        private final CompletableFuture<CampaignResponse> nextElected;

        Waiting(Client first, Client survivors) throws Exception {
            this.survivors = survivors;
            lease = lease(first);
            get(first.getKVClient().put(bytes("leased"), bytes("v"), on(lease)));
            held = get(first.getLockClient().lock(bytes("K"), lease));
            elected =
                    get(first.getElectionClient().campaign(bytes("C"), lease, bytes("one")))
                            .getLeader();
            long other = lease(first);
            nextHolder = survivors.getLockClient().lock(bytes("K"), other);
            nextElected = survivors.getElectionClient().campaign(bytes("C"), other, bytes("two"));
            awaitKeys(first, "K/", 2);
            awaitKeys(first, "C/", 2);
        }

        void assertSurvived() throws Exception {
            assertEquals(TTL, get(survivors.getLeaseClient().keepAliveOnce(lease)).getTTL());
            GetResponse leased = get(survivors.getKVClient().get(bytes("leased")));
            assertEquals(lease, leased.getKvs().get(0).getLease());
            assertFalse(nextHolder.isDone() || nextElected.isDone());
            get(survivors.getLockClient().unlock(held.getKey()));
            get(nextHolder);
            Election election = survivors.getElectionClient();
            assertEquals(bytes("one"), get(election.leader(bytes("C"))).getKv().getValue());
            get(election.resign(elected));
            get(nextElected);
            assertEquals(bytes("two"), get(election.leader(bytes("C"))).getKv().getValue());
        }
    }
}
