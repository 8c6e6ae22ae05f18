package org.pdtoolkit.pdapi.http.member;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.placement.PdCluster;
import org.pdtoolkit.placement.PdKv;
import org.pdtoolkit.placement.PdLeadership;
import org.pdtoolkit.placement.election.LeaderPriorities;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Gives a member the leader priority of an earlier member with its name. PD stores priorities by
 * member id, and a replaced member has a new id. The PD leader therefore keeps a record of each
 * priority by name, as {@code ID:PRIORITY}.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class NamedPriorities {
    /** How often to call {@link #tick}. */
    public static final int TICK_MILLIS = 1_000;

    private static final Pattern RECORD = Pattern.compile("(\\d+):(-?\\d{1,10})");

    private final PdLeadership leadership;
    private final PdCluster cluster;
    private final PdKv kv;

    /** The members that are dealt with in this term; empty to look again. */
    private volatile List<Member> seen = List.of();

    public NamedPriorities(PdLeadership leadership, PdCluster cluster, PdKv kv) {
        this.leadership = leadership;
        this.cluster = cluster;
        this.kv = kv;
    }

    /** Updates the records and priorities at the start of a term, and after a change of members. */
    public void tick() {
        List<Member> members = leadership.serving() ? leadership.members() : List.of();
        if (!members.equals(seen)) {
            seen = members;
            members.forEach(this::update);
        }
    }

    /** Updates a member's record or priority. Never fails: the next tick tries again. */
    public CompletionStage<Void> update(Member member) {
        if (member.name().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Bytes byId = new KeyPath(cluster.clusterId()).leaderPriority(member.id());
        Bytes byName = kv.key(KeyPath.NAMED_PRIORITIES + member.name());
        return read(byId)
                .thenCombine(
                        read(byName),
                        (own, named) -> {
                            List<Op> writes = writes(member, byId, own, byName, named);
                            // An administrator may set the priority meanwhile.
                            Compare unchanged =
                                    Compare.modRevision(byId, own == null ? 0 : own.modRevision());
                            return new Op.Txn(List.of(unchanged), writes, List.of());
                        })
                .thenCompose(txn ->
                        txn.success().isEmpty()
                                ? CompletableFuture.completedFuture(true)
                                : kv.write(txn).thenApply(OpResult.Txn::succeeded))
                .handle((done, failure) -> {
                    if (failure != null || !done) {
                        seen = List.of();
                    }
                    return null;
                });
    }

    private CompletableFuture<KeyValue> read(Bytes key) {
        return kv.read(Op.Range.of(key).asSerializable()).thenApply(OpResult.Range::first);
    }

    private static List<Op> writes(
            Member member, Bytes byId, KeyValue own, Bytes byName, KeyValue named) {
        String id = Long.toUnsignedString(member.id());
        String stored = named == null ? "" : named.value().toUtf8();
        Matcher earlier = RECORD.matcher(stored);
        if (own == null && earlier.matches() && !earlier.group(1).equals(id)) {
            return List.of(
                    Op.Put.of(byId, Bytes.utf8(earlier.group(2))),
                    Op.Put.of(byName, Bytes.utf8(id + ":" + earlier.group(2))));
        }
        int priority = LeaderPriorities.parse(own);
        String wanted = priority == 0 ? "" : id + ":" + priority;
        if (wanted.equals(stored)) {
            return List.of();
        }
        return List.of(
                priority == 0 ? Op.Delete.of(byName) : Op.Put.of(byName, Bytes.utf8(wanted)));
    }
}
