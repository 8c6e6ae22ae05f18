package org.pdtoolkit.net.rest;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;

/** Builds the response of {@code /metrics}, compressed if the client accepts that. */
public final class MetricsPage {
    private static final String TYPE = "text/plain; version=0.0.4; charset=utf-8; escaping=values";
    private static final Pattern GZIP =
            Pattern.compile("(?i)(^|,)\\s*gzip\\s*(;\\s*q=(1|0\\.0*[1-9])[.0-9]*\\s*)?(,|$)");

    private MetricsPage() {}

    /** Returns the response for a scrape. Too slow for an event loop. */
    public static HttpReply reply(HttpCall call, String metrics) {
        byte[] page = metrics.getBytes(StandardCharsets.UTF_8);
        if (!GZIP.matcher(call.field("Accept-Encoding").orElse("")).find()) {
            return HttpReply.of(200, TYPE, page);
        }
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(compressed)) {
            gzip.write(page);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return HttpReply.of(200, TYPE, compressed.toByteArray()).with("Content-Encoding", "gzip");
    }
}
