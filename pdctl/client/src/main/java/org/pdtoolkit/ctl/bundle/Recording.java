package org.pdtoolkit.ctl.bundle;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.ctl.client.ErrorDetails;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Probe;
import org.pdtoolkit.ctl.client.TransportFailure;

/**
 * The outcome of one request, as listed in the manifest: a response, a probe or a failure.
 *
 * @param from the client URL that received the request
 * @param status the HTTP status in decimal, or the name of the gRPC status
 * @param statusMessage the description of a gRPC status
 * @param file the file with the body; empty if there is no body
 * @param probe {@code null} unless the request was a probe that succeeded
 * @param failure {@code null} if the member responded
 */
record Recording(
        RequestKey key,
        String from,
        String status,
        String statusMessage,
        ErrorDetails error,
        String file,
        Probe probe,
        TransportFailure failure) {

    static Recording of(RequestKey key, String from, Probe probe, TransportFailure failure) {
        return new Recording(key, from, "", "", ErrorDetails.NONE, "", probe, failure);
    }

    /** Returns whether this is a successful HTTP response. */
    boolean ok() {
        return status.startsWith("2");
    }

    Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("path", key.path());
        json.put("grpc_request", key.message());
        json.put("from", from);
        json.put("local", !key.member().isEmpty());
        json.put("status", status);
        json.put("status_message", statusMessage);
        json.put("error_code", error.code());
        json.put("error_hint", error.hint());
        json.put("file", file);
        if (probe != null) {
            json.put("clock_offset_ms", probe.offsetMillis());
            json.put("clock_error_ms", probe.errorMillis());
            json.put("certificate_expiry", probe.certificateExpiry());
        }
        if (failure != null) {
            json.put("failure", failure.kind().name().toLowerCase(Locale.ROOT));
            json.put("failure_message", failure.message());
            json.put("sent", failure.sent());
        }
        json.values().removeIf(value -> value == null || value.equals("") || value.equals(false));
        return json;
    }

    /** Throws a {@link RuntimeException} if a field is invalid. */
    static Recording parse(Object json) {
        String from = Json.text(json, "from");
        return new Recording(
                new RequestKey(
                        Boolean.TRUE.equals(Json.field(json, "local")) ? from : "",
                        Json.text(json, "path"),
                        Json.text(json, "grpc_request")),
                from,
                Json.text(json, "status"),
                Json.text(json, "status_message"),
                ErrorDetails.parse(Json.text(json, "error_code"), Json.text(json, "error_hint")),
                Json.text(json, "file"),
                Json.field(json, "clock_offset_ms") == null ? null : probe(json),
                Json.field(json, "failure") == null ? null : failure(json));
    }

    private static Probe probe(Object json) {
        String expiry = Json.text(json, "certificate_expiry");
        return new Probe(
                Long.parseLong(Json.text(json, "clock_offset_ms")),
                Long.parseLong(Json.text(json, "clock_error_ms")),
                expiry.isEmpty() ? null : Instant.parse(expiry));
    }

    private static TransportFailure failure(Object json) {
        return new TransportFailure(
                TransportFailure.Kind.valueOf(Json.text(json, "failure").toUpperCase(Locale.ROOT)),
                Boolean.TRUE.equals(Json.field(json, "sent")),
                Json.text(json, "failure_message"));
    }
}
