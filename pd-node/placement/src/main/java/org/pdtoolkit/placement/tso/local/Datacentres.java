package org.pdtoolkit.placement.tso.local;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.placement.election.OwnerThreadKv;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * The state of all datacentres at one revision, by name.
 *
 * <p>Immutable and thread-safe.
 */
record Datacentres(long revision, SortedMap<String, Datacentre> byName) {
    static final Datacentres NONE = new Datacentres(0, new TreeMap<>());

    Datacentres {
        byName = Collections.unmodifiableSortedMap(new TreeMap<>(byName));
    }

    /**
     * Reads the datacentres from the KV store. Not thread-safe; use only on the "cluster" thread.
     */
    static final class Reader {
        private final OwnerThreadKv kv;
        private final KeyPath keys;
        private final Function<Bytes, OptionalLong> memberIdOf;

        Reader(OwnerThreadKv kv, KeyPath keys, Function<Bytes, OptionalLong> memberIdOf) {
            this.kv = kv;
            this.keys = keys;
            this.memberIdOf = memberIdOf;
        }

        /**
         * Reads all datacentres linearizably. The callback receives either the result or an error.
         */
        void read(BiConsumer<Datacentres, KvException> then) {
            kv.txn(
                    List.of(),
                    List.of(
                            Op.Range.of(KeyRange.prefix(keys.dcLocations())),
                            Op.Range.of(KeyRange.prefix(keys.localTso()))),
                    List.of(),
                    (result, error) -> {
                        if (error != null) {
                            then.accept(null, error);
                            return;
                        }
                        OpResult.Range registered = (OpResult.Range) result.responses().get(0);
                        OpResult.Range others = (OpResult.Range) result.responses().get(1);
                        then.accept(
                                of(result.revision(), registered.pairs(), others.pairs()), null);
                    });
        }

        /**
         * Like {@link #read}, but uses a single range request and does not load the datacentres'
         * member lists.
         */
        void readAllocators(BiConsumer<Datacentres, KvException> then) {
            readAllocators(Op.Range.of(KeyRange.prefix(keys.localTso())), then);
        }

        /**
         * Like {@link #readAllocators}, but reads the local store; see {@link
         * OwnerThreadKv#readLocal}.
         */
        void readAllocatorsLocally(BiConsumer<Datacentres, KvException> then) {
            readAllocators(Op.Range.of(KeyRange.prefix(keys.localTso())).asSerializable(), then);
        }

        private void readAllocators(Op.Range range, BiConsumer<Datacentres, KvException> then) {
            kv.range(
                    range,
                    (read, error) -> {
                        if (error != null) {
                            then.accept(null, error);
                        } else {
                            then.accept(of(read.revision(), List.of(), read.pairs()), null);
                        }
                    });
        }

        private Datacentres of(long revision, List<KeyValue> registered, List<KeyValue> others) {
            SortedMap<String, List<Long>> members = new TreeMap<>();
            for (KeyValue pair : registered) {
                String id = after(keys.dcLocations(), pair.key());
                String name = pair.value().toUtf8();
                if (number(id) != 0 && !name.isEmpty()) {
                    members.computeIfAbsent(name, unseen -> new ArrayList<>()).add(number(id));
                }
            }
            Map<Bytes, KeyValue> pairs = new HashMap<>();
            for (KeyValue pair : others) {
                pairs.put(pair.key(), pair);
                if (pair.key().toUtf8().startsWith(keys.suffixes().toUtf8())) {
                    members.computeIfAbsent(
                            after(keys.suffixes(), pair.key()), unseen -> new ArrayList<>());
                }
            }
            SortedMap<String, Datacentre> all = new TreeMap<>();
            members.forEach((name, ids) -> all.put(name, of(name, ids, pairs)));
            return new Datacentres(revision, all);
        }

        private Datacentre of(String name, List<Long> ids, Map<Bytes, KeyValue> pairs) {
            KeyValue holder = pairs.get(keys.allocator(name));
            KeyValue end = pairs.get(keys.allocatorTimestamp(name));
            return new Datacentre(
                    name,
                    ids.stream().sorted(Long::compareUnsigned).toList(),
                    (int) number(text(pairs.get(keys.suffix(name)))),
                    holder == null ? 0 : memberIdOf.apply(holder.value()).orElse(0),
                    holder == null ? 0 : holder.createRevision(),
                    number(text(pairs.get(keys.nextAllocator(name)))),
                    end == null || end.value().size() != Long.BYTES ? 0 : end.value().toLong());
        }

        private static String after(Bytes prefix, Bytes key) {
            return key.toUtf8().substring(prefix.toUtf8().length());
        }

        private static String text(KeyValue pair) {
            return pair == null ? "" : pair.value().toUtf8();
        }

        /** Parses an unsigned decimal number. Returns 0 if the string is invalid. */
        private static long number(String text) {
            try {
                return Long.parseUnsignedLong(text);
            } catch (NumberFormatException notOne) {
                return 0;
            }
        }
    }
}
