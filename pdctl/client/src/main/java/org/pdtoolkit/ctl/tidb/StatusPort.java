package org.pdtoolkit.ctl.tidb;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.client.BodyReader;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.JsonNumbers;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.Transport;
import org.pdtoolkit.ctl.client.TransportFailure;

/**
 * Reads the schema from the HTTP status port of a TiDB server.
 *
 * <p>The address comes from the cluster's data, so the server is not trusted. It is verified with
 * the TLS files for PD, gets no user or password, and its redirects are errors.
 */
final class StatusPort implements Schema {
    static final long RESPONSE_BYTES_MAX = 128 << 20;

    /** TiDB sets this bit in the ids of information_schema and its other in-memory databases. */
    private static final long IN_MEMORY = 1L << 62;

    /** The most values kept of one item. A table has at most 8,192 partitions. */
    private static final int VALUES_MAX = 200_000;

    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxDocumentLength(RESPONSE_BYTES_MAX)
                                    .maxStringLength(1 << 16)
                                    .maxNestingDepth(64)
                                    .build())
                    .build();

    /** The fields to keep. */
    private static final Set<String> FIELDS =
            Set.of(
                    "id",
                    "name",
                    "O",
                    "db_name",
                    "db_info",
                    "table_info",
                    "index_info",
                    "idx_name",
                    "is_primary",
                    "is_global",
                    "is_common_handle",
                    "vector_index",
                    "partition",
                    "definitions",
                    "adding_definitions",
                    "dropping_definitions",
                    "policy_ref_info",
                    "view",
                    "sequence",
                    "tiflash_replica",
                    "Count",
                    "Available",
                    "update_timestamp",
                    "pk_is_handle",
                    "cols",
                    "idx_cols",
                    "offset",
                    "length",
                    "type",
                    "Tp",
                    "Flag",
                    "Flen",
                    "Decimal",
                    "Collate",
                    "Elems",
                    "version");

    private final Endpoint server;
    private final Transport transport;
    private final Duration timeout;

    StatusPort(Connection pd, Endpoint server, Duration timeout) {
        this.server = server;
        this.timeout = timeout;
        transport = pd.toComponent(server, timeout);
    }

    /** Throws unless the server responds as a running TiDB does. */
    void check() {
        if (Json.text(document("/status"), "version").isEmpty()) {
            throw failure("it is not the status port of a TiDB server", null);
        }
    }

    @Override
    public List<String> databases() {
        List<String> names = new ArrayList<>();
        items(
                "/schema",
                database -> {
                    if ((JsonNumbers.unsigned(database, "id") & IN_MEMORY) == 0) {
                        names.add(TableInfo.name(database, "db_name"));
                    }
                });
        return names;
    }

    @Override
    public List<TableInfo> tables(String database) {
        List<TableInfo> tables = new ArrayList<>();
        if (isAddressable(database)) {
            items(
                    "/schema/" + segment(database) + "?id_name_only=true",
                    table ->
                            tables.add(
                                    TableInfo.named(
                                            JsonNumbers.unsigned(table, "id"),
                                            database,
                                            TableInfo.name(table, "name"))));
        }
        return tables;
    }

    @Override
    public TableInfo byId(long id) {
        Object found = document("/db-table/" + id);
        TableInfo table =
                TableInfo.parse(
                        TableInfo.name(Json.field(found, "db_info"), "db_name"),
                        Json.field(found, "table_info"));
        return table.ids().contains(id) && !table.name().isEmpty() ? table : null;
    }

    @Override
    public List<TableInfo> byIds(List<Long> ids) {
        List<Object> found = new ArrayList<>();
        items(
                "/schema?table_ids="
                        + ids.stream().map(String::valueOf).collect(Collectors.joining(",")),
                found::add);
        // An older TiDB ignores the parameter, and lists its databases.
        if (found.stream().anyMatch(item -> Json.field(item, "db_name") != null)) {
            return ids.stream().map(this::byId).filter(Objects::nonNull).distinct().toList();
        }
        return found.stream().map(table -> TableInfo.parse("", table)).toList();
    }

    @Override
    public TableInfo byName(SqlName name) {
        if (isAddressable(name.database()) && isAddressable(name.table())) {
            Object found =
                    document("/schema/" + segment(name.database()) + "/" + segment(name.table()));
            return found == null ? null : byId(JsonNumbers.unsigned(found, "id"));
        }
        return tables(name.database()).stream()
                .filter(table -> table.name().equalsIgnoreCase(name.table()))
                .findFirst()
                .map(table -> byId(table.id()))
                .orElse(null);
    }

    /** Returns whether a name can be a path segment. TiDB decodes a path before it splits it. */
    private static boolean isAddressable(String name) {
        return !name.isEmpty() && !name.contains("/") && !name.equals(".") && !name.equals("..");
    }

    private static String segment(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Returns a response, or {@code null} if TiDB does not know the object. */
    private Object document(String path) {
        Object[] document = new Object[1];
        get(
                path,
                body -> {
                    try (JsonParser parser = JSON.createParser(body)) {
                        first(parser);
                        document[0] = value(parser, new int[1]);
                    }
                });
        return document[0];
    }

    /** Passes on each item of a response that is a list or a map. */
    private void items(String path, Consumer<Object> action) {
        get(
                path,
                body -> {
                    try (JsonParser parser = JSON.createParser(body)) {
                        first(parser);
                        while (parser.nextToken() != null) {
                            if (parser.currentToken() == JsonToken.START_OBJECT) {
                                Object item = value(parser, new int[1]);
                                if (Json.field(item, "id") == null) {
                                    throw new IOException("an item of " + path + " has no id");
                                }
                                action.accept(item);
                            }
                        }
                    }
                });
    }

    private static void first(JsonParser parser) throws IOException {
        if (parser.nextToken() == null) {
            throw new IOException("the response is empty");
        }
    }

    private static Object value(JsonParser parser, int[] count) throws IOException {
        if (++count[0] > VALUES_MAX) {
            throw new IOException("a table in the response is too large");
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            List<Object> items = new ArrayList<>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(value(parser, count));
            }
            return items;
        }
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            return Json.value(parser);
        }
        Map<String, Object> fields = new HashMap<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            parser.nextToken();
            if (FIELDS.contains(name)) {
                fields.put(name, value(parser, count));
            } else {
                parser.skipChildren();
            }
        }
        return fields;
    }

    private void get(String path, BodyReader reader) {
        Response response;
        try {
            response =
                    transport.http(
                            server,
                            new Request("read the schema", "GET", path, null),
                            reader,
                            timeout.toNanos());
        } catch (IOException e) {
            Cancellation.check();
            throw failure(TransportFailure.of(e).message().lines().findFirst().orElse(""), e);
        }
        // TiDB responds with 400 to every error, also when it cannot read from TiKV.
        if (!response.ok() && !response.isUnknownToTidb()) {
            String message = response.message();
            throw failure(
                    "HTTP status "
                            + response.status()
                            + " "
                            + message.substring(0, Math.min(message.length(), 200)),
                    null);
        }
    }

    private CtlException failure(String why, IOException cause) {
        return new CtlException(
                ExitCode.CANNOT_CONNECT,
                "cannot read from TiDB at " + server + ": " + why.strip(),
                Tidb.HINT,
                cause);
    }
}
