package org.pdtoolkit.tests.sim;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.gc.GcScope;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.keyspacepb.KeyspaceMeta;
import org.pdtoolkit.wire.metapb.Region;
import org.pdtoolkit.wire.metapb.Store;

/**
 * The replicated store at one revision. Decodes the stored formats itself, so that the invariants
 * do not depend on the readers under test.
 */
record StoredState(long revision, SortedMap<Bytes, Bytes> pairs) {
    static final StoredState EMPTY = new StoredState(0, new TreeMap<>());

    /** Reads the state at a revision that the member has applied. */
    static StoredState read(Node node, long revision) {
        Op.Range all =
                new Op.Range(
                        KeyRange.prefix(Bytes.EMPTY),
                        revision,
                        0,
                        Op.SortTarget.KEY,
                        Op.SortOrder.NONE,
                        false,
                        false,
                        0,
                        0,
                        0,
                        0,
                        true);
        SortedMap<Bytes, Bytes> pairs = new TreeMap<>();
        for (KeyValue pair : node.runtime().machine().range(all).pairs()) {
            pairs.put(pair.key(), pair.value());
        }
        return new StoredState(revision, pairs);
    }

    private Bytes key(String path) {
        Bytes clusterId = pairs.get(KeyPath.CLUSTER_ID);
        return new KeyPath(clusterId == null ? 0 : clusterId.toLong()).of(path);
    }

    /** Returns the value at a path below {@code /pd/<cluster id>/}, or null. */
    Bytes get(String path) {
        return pairs.get(key(path));
    }

    private <M> List<M> messages(String prefix, Parser<M> parser) {
        Bytes from = key(prefix);
        List<M> messages = new ArrayList<>();
        for (Bytes value : pairs.subMap(from, from.prefixEnd()).values()) {
            try {
                messages.add(parser.parseFrom(value.asByteBuffer()));
            } catch (InvalidProtocolBufferException e) {
                throw new UncheckedIOException(e);
            }
        }
        return messages;
    }

    List<Store> stores() {
        return messages(KeyPath.STORES, Store.parser());
    }

    /** Returns the region with which the cluster was bootstrapped, if it has been. */
    List<Region> firstRegions() {
        return messages(KeyPath.REGIONS, Region.parser());
    }

    List<KeyspaceMeta> keyspaces() {
        return messages(KeyPath.KEYSPACE_METAS, KeyspaceMeta.parser());
    }

    /** Returns the Unix time below which all timestamps lie. */
    long timestampBoundMillis() {
        Bytes clusterId = pairs.get(KeyPath.CLUSTER_ID);
        Bytes nanos =
                clusterId == null ? null : pairs.get(new KeyPath(clusterId.toLong()).timestamp());
        return nanos == null ? 0 : nanos.toLong() / World.MILLI;
    }

    long txnSafePoint(long keyspace) {
        boolean shared = keyspace == GcScope.NO_KEYSPACE;
        Bytes value = pairs.get(shared ? KeyPath.TXN_SAFE_POINT : KeyPath.txnSafePoint(keyspace));
        return value == null ? 0 : Long.parseLong(value.toUtf8());
    }

    long gcSafePoint(long keyspace) {
        if (keyspace == GcScope.NO_KEYSPACE) {
            Bytes value = get(KeyPath.GC_SAFE_POINT);
            return value == null ? 0 : Long.parseLong(value.toUtf8(), 16);
        }
        return number(get(KeyPath.gcSafePointPath(keyspace)), "safe_point");
    }

    /** Returns the stored value of an integer setting, or 0 if there is none. */
    long setting(String name) {
        return number(get(KeyPath.CONFIG), name);
    }

    private static long number(Bytes json, String field) {
        String text = json == null ? "" : json.toUtf8();
        int from = text.indexOf('"' + field + "\":");
        if (from < 0) {
            return 0;
        }
        from += field.length() + 3;
        int until = from;
        while (Character.isDigit(text.charAt(until))) {
            until++;
        }
        return Long.parseLong(text, from, until, 10);
    }
}
