package org.pdtoolkit.pdapi.http.gc;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Query;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.pdapi.errors.FailureReplies;
import org.pdtoolkit.pdapi.http.V2Api;
import org.pdtoolkit.placement.keys.KeyPath;

/**
 * Shows what TiDB, TiCDC and BR have registered in etcd, for roles that may not read etcd keys.
 * These records can hold credentials, so only known fields of known keys are returned.
 *
 * <p>Thread-safe and non-blocking.
 */
public final class ComponentEndpoints implements HttpEndpoints {

    private final ReplicatedKv kv;
    private final Executor readers;

    public ComponentEndpoints(ReplicatedKv kv, Executor readers) {
        this.kv = kv;
        this.readers = readers;
    }

    @Override
    public void addTo(Router router) {
        router.add(GcApi.COMPONENTS, (call, variables) -> list(call));
    }

    private CompletionStage<HttpReply> list(HttpCall call) {
        String prefix = Query.first(call, "prefix");
        if (!KeyPath.COMPONENT_PREFIXES.matcher(prefix).matches()) {
            return V2Api.done(
                    HttpResponses.message(
                            400,
                            "invalid prefix: expected /topology/tidb/,"
                                    + " /tidb/server/info/, /tidb/server/minstartts/,"
                                    + " /tidb/cdc/ or /tidb/br-stream/info/"));
        }
        return kv.range(Op.Range.of(KeyRange.prefix(Bytes.utf8(prefix))).asSerializable())
                .thenApplyAsync(found -> HttpResponses.ok(components(found.pairs())), readers)
                .exceptionally(FailureReplies::failed);
    }

    private static List<GcApi.Component> components(List<KeyValue> pairs) {
        return pairs.stream()
                .filter(pair -> !KeyPath.TICDC_INTERNAL.matcher(pair.key().toUtf8()).lookingAt())
                .map(pair -> GcApi.Component.parse(pair.key().toUtf8(), pair.value().toUtf8()))
                .toList();
    }
}
