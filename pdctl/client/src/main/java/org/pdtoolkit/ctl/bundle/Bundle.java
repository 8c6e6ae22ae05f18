package org.pdtoolkit.ctl.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.api.DryRunApi;
import org.pdtoolkit.api.InvalidJsonException;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.BodyReader;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ErrorDetails;
import org.pdtoolkit.ctl.client.GrpcReply;
import org.pdtoolkit.ctl.client.GrpcStatus;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.Transport;
import org.pdtoolkit.ctl.client.TransportFailure;
import org.pdtoolkit.ctl.text.Times;

/**
 * The {@link Transport} of {@code --bundle}. Replays the recorded outcome of a request, including a
 * member's failure to respond, or computes the response from a recorded list. Any other request
 * throws {@link CtlException}, so that missing data never looks like an empty result.
 */
public final class Bundle implements Transport {
    private static final int MANIFEST_BYTES_MAX = 32 << 20;

    private final Archive archive;
    private final Manifest manifest;
    private final List<Endpoint> endpoints;
    private final Recordings recordings;
    private final ListReplies lists;
    private final RegionReplies regions;

    private Bundle(Archive archive, Manifest manifest) {
        this.archive = archive;
        this.manifest = manifest;
        endpoints = Endpoint.parseList(String.join(",", manifest.endpoints()));
        recordings = new Recordings(archive, manifest);
        lists = new ListReplies(recordings);
        regions =
                manifest.regionFiles() == null
                        ? null
                        : new RegionReplies(
                                new RegionFiles(archive, manifest.regionFiles()),
                                manifest.redacted());
    }

    /**
     * Opens a bundle and reads its manifest. The other files are verified when they are used.
     *
     * @throws CtlException if the file is not a bundle, or is damaged, too large or too new
     */
    public static Bundle open(String file) {
        Archive archive = Archive.open(file);
        String text = Recordings.withoutBom(archive.read(Manifest.FILE, MANIFEST_BYTES_MAX));
        if (!text.contains(Manifest.FORMAT)) {
            throw Archive.foreign(file, "its " + Manifest.FILE + " is not from pdctl");
        }
        long version;
        try {
            version = Json.read(Manifest.Head.class, text).version();
            if (version <= Manifest.VERSION) {
                return new Bundle(archive, Json.read(Manifest.class, text));
            }
        } catch (RuntimeException e) {
            throw CtlException.failed(
                    archive.damaged(Manifest.FILE + " is invalid").getMessage(),
                    "undo any edits to that file; --debug shows the cause",
                    e);
        }
        throw CtlException.failed(
                "bundle "
                        + file
                        + " has format version "
                        + version
                        + ", but this pdctl reads only version "
                        + Manifest.VERSION,
                "use the pdctl that collected it, or a newer one");
    }

    /** Returns the addresses at which the bundle was collected. */
    public List<Endpoint> endpoints() {
        return endpoints;
    }

    /** Returns one line with the time of the bundle and what it lacks. */
    public String summary() {
        int missing = manifest.missing().size();
        return "reading a "
                + (manifest.redacted() ? "redacted " : "")
                + "bundle of "
                + Times.utc(manifest.time())
                + (missing == 0
                        ? ""
                        : "; " + missing + (missing == 1 ? " part is" : " parts are") + " missing");
    }

    @Override
    public Optional<Instant> recordedAt() {
        return Optional.of(manifest.time());
    }

    @Override
    public Optional<String> recordedTables() {
        return Optional.of(manifest.tablesFile())
                .filter(archive::has)
                .map(file -> Recordings.withoutBom(archive.read(file, Recordings.BODY_BYTES_MAX)));
    }

    public boolean isRedacted() {
        return manifest.redacted();
    }

    @Override
    public Response http(Endpoint member, Request request, BodyReader reader, long nanosMax)
            throws IOException {
        try {
            return respond(member, request, reader);
        } catch (InvalidJsonException e) {
            throw archive.damaged(e.getMessage());
        }
    }

    private Response respond(Endpoint member, Request request, BodyReader reader)
            throws IOException {
        Query query = Query.of(request.path());
        if (!request.isRead() || query.is(DryRunApi.DRY_RUN)) {
            throw readOnly(request);
        }
        Recording recording = find(member, request, null);
        if (recording != null && EventPages.isPage(recording)) {
            return deliver(member, request, EventPages.reply(recordings, recording, query), reader);
        }
        if (recording == null) {
            recording = lists.source(query);
            Reply reply = null;
            if (recording != null && recording.ok()) {
                reply = lists.reply(query, recording);
                recording = null;
            } else if (recording == null && regions != null) {
                reply = regions.reply(query, reader != null);
            }
            if (reply != null) {
                return deliver(member, request, reply, reader);
            }
        }
        return replay(member, request, responded(recording, request), reader);
    }

    private Response replay(
            Endpoint member, Request request, Recording recording, BodyReader reader)
            throws IOException {
        if (!recording.status().matches("\\d{3}")) {
            throw archive.damaged("the status of " + request.path() + " is invalid");
        }
        int status = Integer.parseInt(recording.status());
        if (reader == null || !recording.ok()) {
            return new Response(member, status, recordings.text(recording), recording.error());
        }
        InputStream body =
                recording.file().isEmpty()
                        ? InputStream.nullInputStream()
                        : archive.stream(recording.file());
        return deliver(member, request, new Reply(status, body), reader);
    }

    private Response deliver(Endpoint member, Request request, Reply reply, BodyReader reader) {
        try (InputStream body = reply.body()) {
            if (reader != null && reply.status() < 300) {
                reader.read(body);
                return new Response(member, reply.status(), "", ErrorDetails.NONE);
            }
            byte[] bytes = body.readNBytes(Recordings.BODY_BYTES_MAX);
            if (body.read() >= 0) {
                throw CtlException.failed(
                        "cannot " + request.what() + ": the response is larger than 256 MiB",
                        "'region scan' lists any number of regions, page by page");
            }
            return new Response(
                    member,
                    reply.status(),
                    new String(bytes, StandardCharsets.UTF_8),
                    ErrorDetails.NONE);
        } catch (IOException e) {
            throw archive.damaged(
                    "the response to " + request.path() + " is invalid: " + e.getMessage());
        }
    }

    @Override
    public GrpcReply grpc(Endpoint member, Request request, ProtoMessage message, long nanosMax)
            throws IOException {
        if (!request.isRead()) {
            throw readOnly(request);
        }
        Recording recording = responded(find(member, request, message), request);
        for (GrpcStatus status : GrpcStatus.values()) {
            if (status.name().equals(recording.status())) {
                ProtoMessage response =
                        status == GrpcStatus.OK
                                ? new ProtoMessage(recordings.bytes(recording))
                                : null;
                // Release 0.4.0 saved the ranges that it could not check for secrets as empty ones
                // without a header.
                if (response != null
                        && request.path().endsWith("KV/Range")
                        && response.bytes().length == 0
                        && !message.text(1).contains("/tidb/")) {
                    throw absent(request);
                }
                return new GrpcReply(
                        status, recording.statusMessage(), recording.error(), response);
            }
        }
        throw archive.damaged("the status of " + request.path() + " is invalid");
    }

    @Override
    public Probe probe(Endpoint member, long nanosMax) throws IOException {
        Recording recording = find(member, null, null);
        if (recording == null || recording.probe() == null) {
            TransportFailure failure = recording == null ? null : recording.transportFailure();
            throw (failure != null
                            ? failure
                            : new TransportFailure(
                                    TransportFailure.Kind.OTHER, false, "it is not in the bundle"))
                    .toException();
        }
        return recording.probe();
    }

    /** Returns {@code null} if nothing was recorded, and throws if the member never responded. */
    private Recording find(Endpoint member, Request request, ProtoMessage message)
            throws IOException {
        RequestKey key = RequestKey.of(member, request, message);
        Recording recording = recordings.find(key);
        TransportFailure silence = recordings.silence(member);
        if (silence != null
                && (key.member().isEmpty()
                        || recording == null
                        || recording.transportFailure() == null)) {
            throw silence.toException();
        }
        return recording;
    }

    private Recording responded(Recording recording, Request request) throws IOException {
        if (recording == null) {
            throw absent(request);
        }
        if (recording.transportFailure() != null) {
            throw recording.transportFailure().toException();
        }
        return recording;
    }

    private CtlException absent(Request request) {
        String route = Query.of(request.path()).path().replaceFirst("^" + Route.V1, "");
        return CtlException.failed(
                        "cannot " + request.what() + ": " + route + " is not in the bundle",
                        missingHint())
                .because(Reason.NOT_IN_BUNDLE);
    }

    private String missingHint() {
        List<MissingPart> missing = manifest.missing();
        if (missing.isEmpty()) {
            return "run the command on the cluster, without --bundle";
        }
        // The cluster's data is collected after the members', so it ends the list.
        MissingPart last = missing.getLast();
        return "the bundle lacks "
                + last.what()
                + " ("
                + last.why()
                + ")"
                + (missing.size() == 1 ? "" : " and more; see 'missing' in its " + Manifest.FILE);
    }

    private static CtlException readOnly(Request request) {
        return CtlException.usage(
                "cannot " + request.what() + ": a bundle is read-only",
                "run the command on the cluster, without --bundle");
    }
}
