package org.pdtoolkit.ctl.tidb;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.TidbApi;
import org.pdtoolkit.ctl.client.BodyReader;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ExitCode;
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

    /** The most tokens read of one item. A table has at most 8,192 partitions and 4,096 columns. */
    private static final int TOKENS_MAX = 500_000;

    private static final JsonFactory JSON =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxDocumentLength(RESPONSE_BYTES_MAX)
                                    .maxStringLength(1 << 16)
                                    .maxNestingDepth(64)
                                    .build())
                    .build();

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
        TidbApi.Status status = document(TidbApi.STATUS, TidbApi.Status.class);
        if (status == null || status.version().isEmpty()) {
            throw failure("it is not the status port of a TiDB server", null);
        }
    }

    public List<String> databases() {
        return items(TidbApi.DATABASES, TidbApi.Database.class).stream()
                .filter(one -> (one.id() & IN_MEMORY) == 0)
                .map(one -> one.dbName().text())
                .toList();
    }

    public List<TableInfo> tables(String database) {
        return !isAddressable(database)
                ? List.of()
                : items(TidbApi.TABLES.at(database), TidbApi.Listed.class).stream()
                        .map(one -> TableInfo.named(one.id(), database, one.name().text()))
                        .toList();
    }

    public TableInfo byId(long id) {
        TidbApi.Located found = document(TidbApi.BY_ID.at("" + id), TidbApi.Located.class);
        TableInfo table =
                found == null
                        ? null
                        : TableInfo.of(found.dbInfo().dbName().text(), found.tableInfo());
        return table != null && table.ids().contains(id) && !table.name().isEmpty() ? table : null;
    }

    public List<TableInfo> byIds(List<Long> ids) {
        String list = ids.stream().map(String::valueOf).collect(Collectors.joining(","));
        List<TidbApi.Table> found =
                items(TidbApi.DEFINITIONS.query("table_ids=" + list), TidbApi.Table.class);
        // An older TiDB ignores the parameter, and lists its databases.
        if (found.stream().anyMatch(item -> item.dbName() != null)) {
            return ids.stream().map(this::byId).filter(Objects::nonNull).distinct().toList();
        }
        return found.stream().map(table -> TableInfo.of("", table)).toList();
    }

    @Override
    public TableInfo byName(SqlName name) {
        if (isAddressable(name.database()) && isAddressable(name.table())) {
            TidbApi.Listed found =
                    document(
                            TidbApi.BY_NAME.at(name.database(), name.table()),
                            TidbApi.Listed.class);
            return found == null ? null : byId(found.id());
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

    /** Returns a response, or {@code null} if TiDB does not know the object. */
    private <T> T document(Route<T> route, Class<T> type) {
        List<T> found = new ArrayList<>();
        get(route, parser -> found.add(item(type, parser)));
        return found.isEmpty() ? null : found.getFirst();
    }

    /** Streams the items of a list or a map, and keeps only the fields of their record. */
    private <T> List<T> items(Route<?> route, Class<T> type) {
        List<T> found = new ArrayList<>();
        get(
                route,
                parser -> {
                    while (parser.nextToken() != null) {
                        if (parser.hasToken(JsonToken.START_OBJECT)) {
                            found.add(item(type, parser));
                        }
                    }
                });
        return found;
    }

    private static <T> T item(Class<T> type, JsonParser parser) throws IOException {
        return ApiJson.read(
                type,
                new JsonParserDelegate(parser) {
                    private int tokens;

                    @Override
                    public JsonToken nextToken() throws IOException {
                        if (++tokens > TOKENS_MAX) {
                            throw new InvalidJsonException("a table in the response is too large");
                        }
                        return super.nextToken();
                    }
                });
    }

    /** Reads a response from its first token on. */
    private interface ParserReader {
        void read(JsonParser parser) throws IOException;
    }

    private void get(Route<?> route, ParserReader json) {
        BodyReader reader =
                body -> {
                    try (JsonParser parser = JSON.createParser(body)) {
                        if (parser.nextToken() == null) {
                            throw new IOException("the response is empty");
                        }
                        json.read(parser);
                    } catch (InvalidJsonException e) {
                        throw new IOException(e.getMessage(), e);
                    }
                };
        Response response;
        try {
            response =
                    transport.http(
                            server,
                            new Request("read the schema", route),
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
