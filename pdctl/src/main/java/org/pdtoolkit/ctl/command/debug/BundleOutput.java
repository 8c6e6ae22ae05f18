package org.pdtoolkit.ctl.command.debug;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.List;
import org.pdtoolkit.ctl.bundle.BundleWriter;
import org.pdtoolkit.ctl.bundle.MissingPart;
import org.pdtoolkit.ctl.cli.Spool;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.ErrorDetails;
import org.pdtoolkit.ctl.client.GrpcReply;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.client.Response;
import org.pdtoolkit.ctl.client.TransportFailure;

/** Writes the collected data to the archive, through the {@link Sanitizer}. */
final class BundleOutput {
    private static final long SORT_BYTES = 32 << 20;

    private final Contents contents;
    private final List<Recorder.Exchange> exchanges;
    private final Progress progress;

    /** A filter from one stream to another. */
    private interface Copy {
        void run(InputStream in, OutputStream out) throws IOException;
    }

    /** Takes a sanitized body. */
    private interface Sink {
        void accept(InputStream body) throws IOException;
    }

    private Sanitizer sanitizer = new Sanitizer(null);

    /** Whether this pass only finds the keys, so that bodies are discarded. */
    private boolean discarding;

    BundleOutput(Contents contents, List<Recorder.Exchange> exchanges, Progress progress) {
        this.contents = contents;
        this.exchanges = exchanges;
        this.progress = progress;
    }

    /** Makes {@link #write} replace the keys. Reads all data once, to sort them. */
    void redact() throws IOException {
        KeyRanks ranks = new KeyRanks(contents.spool(), SORT_BYTES);
        sanitizer =
                new Sanitizer(key -> {
                    ranks.add(key);
                    return key;
                });
        discarding = true;
        write(new BundleWriter(OutputStream.nullOutputStream(), Instant.EPOCH, List.of(), true));
        discarding = false;
        ranks.sort();
        sanitizer = new Sanitizer(ranks::replacement);
    }

    void write(BundleWriter writer) throws IOException {
        for (Recorder.Exchange exchange : exchanges) {
            write(writer, exchange);
        }
        for (Contents.File file : contents.files()) {
            copy(file.data(), filter(file), body -> writer.file(file.member(), file.name(), body));
        }
        if (contents.tables() != null) {
            writer.tables(contents.tables().open());
        }
        List<Spool.Data> pages = contents.regionPages();
        for (int i = 0; i < pages.size(); i++) {
            progress.update("regions: " + 100 * i / pages.size() + "%");
            Cancellation.check();
            if (sanitizer.redacts()) {
                // A page is small enough for the heap.
                ByteArrayOutputStream safe = new ByteArrayOutputStream();
                json(pages.get(i).open(), discarding ? OutputStream.nullOutputStream() : safe);
                writer.regions(new ByteArrayInputStream(safe.toByteArray()));
            } else {
                writer.regions(pages.get(i).open());
            }
        }
        if (!pages.isEmpty()) {
            writer.regionsComplete();
        }
        missing().forEach(part -> writer.missing(part.what(), part.why()));
        writer.finish();
    }

    /** Returns the parts that could not be collected, as the archive lists them. */
    List<MissingPart> missing() {
        return contents.missing().stream()
                .map(part -> new MissingPart(text(part.what()), text(part.why())))
                .toList();
    }

    private String text(String text) {
        return sanitizer.text(text);
    }

    private void json(InputStream in, OutputStream out) throws IOException {
        JsonStrings.copy(in, out, sanitizer::value);
    }

    private Copy filter(Contents.File file) {
        return switch (file.format()) {
            case JSON -> this::json;
            case LOG -> (in, out) -> Sanitizer.lines(in, out, new LogFilter(sanitizer)::line);
            case STACKS -> (in, out) -> Sanitizer.lines(in, out, sanitizer::stackLine);
        };
    }

    private void write(BundleWriter writer, Recorder.Exchange exchange) throws IOException {
        Request request = exchange.request();
        if (exchange.outcome() instanceof Recorder.Stored stored) {
            Response head = stored.head();
            Response safe = new Response(head.from(), head.status(), "", details(head.error()));
            copy(
                    stored.body(),
                    (in, out) -> sanitizer.body(request.path(), in, out),
                    body -> writer.response(request, safe, body));
        } else if (exchange.outcome() instanceof GrpcReply reply) {
            ProtoMessage message =
                    reply.message() == null
                            ? null
                            : sanitizer
                                    .grpc(request.path(), exchange.message(), reply.message())
                                    .orElse(null);
            if (message == null && reply.message() != null) {
                contents.missing(request.path(), "pdctl cannot check it for secrets");
                return;
            }
            writer.grpc(
                    exchange.member(),
                    request,
                    exchange.message(),
                    new GrpcReply(
                            reply.status(),
                            text(reply.statusMessage()),
                            details(reply.error()),
                            message));
        } else if (exchange.outcome() instanceof TransportFailure failure) {
            TransportFailure safe =
                    new TransportFailure(failure.kind(), failure.sent(), text(failure.message()));
            writer.failure(exchange.member(), request, exchange.message(), safe.toException());
        } else {
            writer.probe(exchange.member(), (Probe) exchange.outcome());
        }
    }

    private ErrorDetails details(ErrorDetails error) {
        return ErrorDetails.parse(error.code(), text(error.hint()));
    }

    private void copy(Spool.Data data, Copy filter, Sink sink) throws IOException {
        Cancellation.check();
        if (discarding) {
            filter.run(data.open(), OutputStream.nullOutputStream());
            return;
        }
        Spool.Output safe = contents.spool().create();
        filter.run(data.open(), safe);
        sink.accept(safe.finish().open());
    }
}
