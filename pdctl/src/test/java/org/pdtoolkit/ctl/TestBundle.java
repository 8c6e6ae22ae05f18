package org.pdtoolkit.ctl;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pdtoolkit.ctl.bundle.BundleWriter;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ErrorDetails;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.model.StoreStatus;

/** Builds a bundle of a cluster with four stores. JSON is written with single quotes. */
final class TestBundle {
    static final Instant TIME = Instant.parse("2023-11-14T22:13:20Z");
    static final String API = "/pd/api/v1/";

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final List<Endpoint> endpoints;
    private final BundleWriter writer;

    /** Starts a bundle that was collected from the last of the addresses. */
    TestBundle(String addresses, boolean redacted) throws IOException {
        endpoints = Endpoint.parseList(addresses);
        writer = new BundleWriter(bytes, TIME, endpoints, redacted);
        String store =
                "{'store':{'id':%d,'address':'h%1$d:1','state_name':'Up',"
                        + "'last_heartbeat':1700000000000000000},'status':{'capacity':'1TiB',"
                        + "'available':'900GiB','leader_count':0,'region_count':0}}";
        on(API + "members", 200, Bodies.members("pd1"));
        on(
                StoreStatus.ALL.path(),
                200,
                "{'stores':"
                        + IntStream.rangeClosed(1, 4).mapToObj(store::formatted).toList()
                        + "}");
        on(API + "config/replication-mode", 200, "{'replication-mode':'majority'}");
        on(API + "stores/maintenance", 200, "{'stores':[]}");
        on(API + "schedulers", 200, "[]");
        on(API + "operators", 200, "[]");
    }

    BundleWriter writer() {
        return writer;
    }

    TestBundle on(String path, int status, String json) throws IOException {
        Endpoint from = endpoints.getLast();
        writer.response(
                new Request("get", "GET", path, null),
                new Response(from, status, "", ErrorDetails.NONE),
                stream(
                        status == 200
                                ? Abbreviated.response("GET " + path, json.replace('\'', '"'))
                                : json));
        return this;
    }

    /** Returns the key between the regions with the ids {@code n} and {@code n + 1}. */
    static String key(int n) {
        return "%06X".formatted(2 * n) + "AB".repeat(100);
    }

    /**
     * Adds regions with ids from 1 and peers on stores 1 to 3. Region 2 has store 4 for store 3.
     */
    TestBundle regions(int count) throws IOException {
        String region =
                "{'id':%d,'start_key':'%s','end_key':'%s','peers':[{'id':1,'store_id':1},"
                        + "{'id':2,'store_id':2},{'id':3,'store_id':%d}],"
                        + "'leader':{'id':1,'store_id':1},'cpu_usage':0,'written_bytes':0,"
                        + "'read_bytes':0,'approximate_size':%1$d,'approximate_keys':0}";
        writer.regions(
                stream(
                        IntStream.rangeClosed(1, count)
                                .mapToObj(id ->
                                        region.formatted(
                                                id,
                                                id == 1 ? "" : key(id - 1),
                                                id == count ? "" : key(id),
                                                id == 2 ? 4 : 3))
                                .collect(Collectors.joining(",", "{'regions':[", "]}"))));
        writer.regionsComplete();
        return this;
    }

    static InputStream stream(String json) {
        return new ByteArrayInputStream(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    Path save(Path directory) throws IOException {
        writer.finish();
        return Files.write(directory.resolve("b.zip"), bytes.toByteArray());
    }

    static Cli run(Path bundle, String line) {
        return Cli.script(line + "\n", "--bundle", bundle.toString());
    }
}
