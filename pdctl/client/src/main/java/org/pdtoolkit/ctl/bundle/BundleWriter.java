package org.pdtoolkit.ctl.bundle;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.GrpcReply;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.TransportFailure;

/**
 * Writes a bundle and chooses its file names; see {@link Manifest}. Stores the data as given, so
 * the caller removes secrets first. Of the outcomes with one {@link RequestKey}, {@code --bundle}
 * uses the last response, or else the last failure.
 *
 * <p>Not thread-safe. Closes none of the streams that it is given.
 */
public final class BundleWriter {
    private static final String CLUSTER = "cluster/";
    private static final String MEMBERS = "members/";
    private static final int REGION_FILE_BYTES = 2 << 20;
    private static final JsonFactory JSON =
            new JsonFactory()
                    .disable(JsonParser.Feature.AUTO_CLOSE_SOURCE)
                    .setRootValueSeparator("");

    private final OutputStream out;
    private final ZipOutputStream zip;
    private final Instant time;
    private final List<Endpoint> endpoints;
    private final boolean redacted;
    private String tablesFile = "";
    private final FileNames names = new FileNames();
    private final Map<String, String> directoriesByUrl = new HashMap<>();
    private final List<Manifest.Member> members = new ArrayList<>();
    private final List<MissingPart> missing = new ArrayList<>();
    private final List<Recording> recordings = new ArrayList<>();
    private final List<String> regionFiles = new ArrayList<>();
    private final ByteArrayOutputStream regionLines = new ByteArrayOutputStream();
    private boolean regionsComplete;

    /**
     * Starts a bundle.
     *
     * @param time when the collection started
     * @param endpoints the addresses that pdctl was given
     */
    public BundleWriter(
            OutputStream out, Instant time, List<Endpoint> endpoints, boolean redacted) {
        this.out = new BufferedOutputStream(out, 1 << 16);
        this.zip = new ZipOutputStream(this.out);
        this.time = time;
        this.endpoints = List.copyOf(endpoints);
        this.redacted = redacted;
        List.of(Manifest.FILE, "cluster", "members").forEach(own -> names.unique("", own, ""));
    }

    /**
     * Names the directory for the files of a member. Call this before adding them; the directory of
     * an unknown URL is named after its host and port.
     */
    public void member(String name, List<String> urls) {
        String directory = names.unique(MEMBERS, name, "") + "/";
        members.add(new Manifest.Member(name, List.copyOf(urls), directory));
        urls.forEach(url -> directoriesByUrl.putIfAbsent(url, directory));
    }

    /** Adds an HTTP response of any status. The body of {@code head} is ignored. */
    public void response(Request request, Response head, InputStream body) throws IOException {
        RequestKey key = RequestKey.of(head.from(), request, null);
        BufferedInputStream buffered = new BufferedInputStream(body);
        buffered.mark(1);
        int first = buffered.read();
        buffered.reset();
        String file = "";
        if (first >= 0) {
            file = fileOf(key, head.from(), "{[\"".indexOf(first) >= 0 ? ".json" : ".txt");
            write(file, buffered);
        }
        String status = Integer.toString(head.status());
        recordings.add(Recording.of(key, head.from(), status, "", head.error(), file));
    }

    /** Adds the outcome of a unary gRPC call. */
    public void grpc(Endpoint member, Request request, ProtoMessage message, GrpcReply reply)
            throws IOException {
        RequestKey key = RequestKey.of(member, request, message);
        String file = "";
        if (reply.message() != null) {
            file = fileOf(key, member, ".pb");
            write(file, new ByteArrayInputStream(reply.message().bytes()));
        }
        recordings.add(
                Recording.of(
                        key,
                        member,
                        reply.status().name(),
                        reply.statusMessage(),
                        reply.error(),
                        file));
    }

    /** Adds a member's clock offset and certificate expiry. */
    public void probe(Endpoint member, Probe probe) {
        recordings.add(Recording.of(RequestKey.of(member, null, null), probe));
    }

    /**
     * Adds a request that got no response.
     *
     * @param request {@code null} for a probe
     * @param message {@code null} unless the request is a gRPC call
     */
    public void failure(Endpoint member, Request request, ProtoMessage message, IOException cause) {
        RequestKey key = RequestKey.of(member, request, message);
        recordings.add(Recording.of(key, member, TransportFailure.of(cause)));
    }

    /** Adds the next page of {@link RegionApi#SCAN}, in key order. */
    public void regions(InputStream page) throws IOException {
        try (JsonParser parser = JSON.createParser(page);
                JsonGenerator line = JSON.createGenerator(regionLines)) {
            while (parser.nextToken() != null) {
                // The regions are the only list of a page.
                if (parser.currentToken() == JsonToken.START_ARRAY) {
                    while (parser.nextToken() == JsonToken.START_OBJECT) {
                        line.copyCurrentStructure(parser);
                        line.writeRaw('\n');
                        line.flush();
                        if (regionLines.size() >= REGION_FILE_BYTES) {
                            writeRegionFile();
                        }
                    }
                }
            }
        }
    }

    /** Confirms that the last page was added. Otherwise {@code --bundle} uses none of them. */
    public void regionsComplete() {
        regionsComplete = true;
    }

    private void writeRegionFile() throws IOException {
        if (regionLines.size() > 0) {
            String number = String.format(Locale.ROOT, "%05d", regionFiles.size() + 1);
            String file = names.unique(CLUSTER + "regions/", number, ".jsonl");
            write(file, new ByteArrayInputStream(regionLines.toByteArray()));
            regionFiles.add(file);
            regionLines.reset();
        }
    }

    /**
     * Adds a file for people to read, such as a log.
     *
     * @param member the member whose directory gets the file; {@code null} for the top directory
     * @return the path in the archive
     */
    public String file(Endpoint member, String name, InputStream content) throws IOException {
        int dot = name.matches(".+\\.[a-z]{1,5}") ? name.lastIndexOf('.') : name.length();
        String directory = member == null ? "" : directoryOf(member);
        String file = names.unique(directory, name.substring(0, dot), name.substring(dot));
        write(file, content);
        return file;
    }

    /** Adds the JSON of TiDB's tables. */
    public void tables(InputStream json) throws IOException {
        tablesFile = file(null, "tidb-tables.json", json);
    }

    /** Lists a part that could not be collected. */
    public void missing(String what, String why) {
        missing.add(new MissingPart(what, why));
    }

    /** Writes the manifest, ends the archive and flushes the stream. */
    public void finish() throws IOException {
        writeRegionFile();
        Manifest manifest =
                new Manifest(
                        Manifest.FORMAT,
                        Manifest.VERSION,
                        time,
                        redacted,
                        endpoints.stream().map(Endpoint::toString).toList(),
                        members,
                        missing,
                        regionsComplete ? regionFiles : null,
                        tablesFile,
                        recordings);
        write(
                Manifest.FILE,
                new ByteArrayInputStream(Json.pretty(manifest).getBytes(StandardCharsets.UTF_8)));
        zip.finish();
        out.flush();
    }

    private String fileOf(RequestKey key, Endpoint from, String extension) {
        String name =
                key.path()
                        .replaceFirst(
                                "^(" + Route.V1 + "|" + Route.V2 + "|/etcdserverpb\\.|/pdpb\\.)",
                                "");
        return names.unique(key.member().isEmpty() ? CLUSTER : directoryOf(from), name, extension);
    }

    private String directoryOf(Endpoint member) {
        return directoriesByUrl.computeIfAbsent(
                member.base(), url -> names.unique(MEMBERS, member.authority(), "") + "/");
    }

    private void write(String file, InputStream content) throws IOException {
        ZipEntry entry = new ZipEntry(file);
        entry.setTime(time.toEpochMilli());
        zip.putNextEntry(entry);
        content.transferTo(zip);
        zip.closeEntry();
    }
}
