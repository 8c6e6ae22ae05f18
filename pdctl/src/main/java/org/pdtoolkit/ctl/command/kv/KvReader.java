package org.pdtoolkit.ctl.command.kv;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.command.kv.KvQuery.Content;

/** Reads a range of keys with etcd's Range call, in pages that share one revision. */
final class KvReader {
    /** The result is truncated once its keys and values have reached this size. */
    private static final int RESULT_BYTES_MAX = 8 << 20;

    /** etcd limits a page only by its number of keys, so pages start small and grow. */
    private static final int FIRST_PAGE_KEYS = 16;

    private static final int PAGE_KEYS_MAX = 1_024;
    private static final int PAGE_BYTES = 2 << 20;

    private final GrpcCall grpc;
    private final KvQuery query;

    KvReader(Connection connection, KvQuery query) {
        this.grpc = new GrpcCall(connection);
        this.query = query;
    }

    KvResult read() {
        // One key beyond the limit is requested, because the caller continues at that key.
        int keys = Math.min(FIRST_PAGE_KEYS, query.limit() + 1);
        Bytes from = query.from().isEmpty() ? KvQuery.ZERO : query.from();
        ProtoMessage page = page(from, keys, query.revision());
        long revision = query.revision() == 0 ? page.message(1).number(3) : query.revision();
        long count = page.number(4);
        List<KvResult.Pair> pairs = new ArrayList<>();
        long bytes = 0;
        int largest = 1;
        while (true) {
            List<ProtoMessage> found = page.messages(2);
            for (ProtoMessage each : found) {
                KvResult.Pair pair = pair(each);
                if (pairs.size() == query.limit() || bytes >= RESULT_BYTES_MAX) {
                    return new KvResult(revision, count, pairs, pair.key());
                }
                pairs.add(pair);
                int size = pair.key().size() + pair.value().size();
                bytes += size;
                largest = Math.max(largest, size);
            }
            if (found.isEmpty() || page.number(3) == 0) {
                return new KvResult(revision, count, pairs, Bytes.EMPTY);
            }
            keys = Math.min(Math.min(4 * keys, PAGE_KEYS_MAX), 1 + PAGE_BYTES / largest);
            keys = Math.min(keys, query.limit() + 1 - pairs.size());
            page = page(pairs.getLast().key().concat(KvQuery.ZERO), keys, revision);
        }
    }

    private static KvResult.Pair pair(ProtoMessage pair) {
        return new KvResult.Pair(
                Bytes.wrap(pair.blob(1)),
                Bytes.wrap(pair.blob(5)),
                pair.number(2),
                pair.number(3),
                pair.number(4),
                pair.number(6));
    }

    private ProtoMessage page(Bytes from, int keys, long revision) {
        ProtoMessage request =
                new ProtoMessage()
                        .with(1, from.toArray())
                        .with(3, keys)
                        .with(4, revision)
                        .with(7, query.serializable() ? 1 : 0)
                        .with(8, query.content() == Content.KEYS ? 1 : 0)
                        .with(9, query.content() == Content.COUNT ? 1 : 0);
        // etcd reads a range_end that is present but empty as "all keys from this one".
        if (!query.end().isEmpty()) {
            request.with(2, query.end().toArray());
        }
        try {
            return grpc.askAny("read the keys", "etcdserverpb.KV/Range", request);
        } catch (CtlException e) {
            throw withHint(e);
        }
    }

    private CtlException withHint(CtlException e) {
        boolean noQuorum = e.exit() == ExitCode.NO_LEADER || e.exit() == ExitCode.UNKNOWN_OUTCOME;
        if (noQuorum && !query.serializable()) {
            return e.withHint(
                    "check 'pdctl health'; " + KvCommand.SERIALIZABLE + " reads without a quorum");
        }

        if (e.is(Reason.REVISION_UNAVAILABLE)) {
            return e.withHint(
                    query.revision() == 0
                            ? "the revision of the first page is no longer available; retry"
                            : "omit " + KvCommand.REVISION + " to read the latest revision");
        }
        return e;
    }
}
