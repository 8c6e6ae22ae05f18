package org.pdtoolkit.pdapi.http.gc;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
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

    private static final Pattern PLAIN = Pattern.compile("[\\w.:-]{1,253}");
    private static final List<String> FIELDS =
            List.of("ip", "status_port", "listening_port", "state", "checkpoint-ts");
    private static final JsonFactory JSON = new JsonFactory();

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
                .thenApplyAsync(
                        found ->
                                HttpResponses.json(json -> {
                                    json.writeStartArray();
                                    for (KeyValue pair : found.pairs()) {
                                        write(json, pair.key().toUtf8(), pair.value());
                                    }
                                    json.writeEndArray();
                                }),
                        readers)
                .exceptionally(FailureReplies::failed);
    }

    private static void write(JsonGenerator json, String path, Bytes value) throws IOException {
        if (KeyPath.TICDC_INTERNAL.matcher(path).lookingAt()) {
            return;
        }
        json.writeStartObject();
        json.writeStringField("path", path);
        if (path.contains("/minstartts/") && value.toUtf8().matches("[1-9]\\d{0,17}")) {
            json.writeNumberField("start_ts", Long.parseLong(value.toUtf8()));
        }
        for (Map.Entry<String, Object> field : fields(value).entrySet()) {
            json.writeObjectField(field.getKey(), field.getValue());
        }
        json.writeEndObject();
    }

    /** Returns the known top-level fields of a record; none if it is not a JSON object. */
    private static Map<String, Object> fields(Bytes value) {
        Map<String, Object> fields = new TreeMap<>();
        try (JsonParser parser = JSON.createParser(value.toArray())) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                JsonToken token = parser.nextToken();
                if (FIELDS.contains(name) && PLAIN.matcher(parser.getText()).matches()) {
                    fields.put(
                            name, token.isNumeric() ? parser.getNumberValue() : parser.getText());
                }
                parser.skipChildren();
            }
            return fields;
        } catch (IOException notJson) {
            return Map.of();
        }
    }
}
