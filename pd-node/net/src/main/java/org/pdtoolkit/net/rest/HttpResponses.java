package org.pdtoolkit.net.rest;

import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;

/** Builds HTTP responses in PD's formats. */
public final class HttpResponses {

    public static final String JSON = "application/json; charset=UTF-8";
    public static final String JSON_V2 = "application/json; charset=utf-8";
    public static final String TEXT = "text/plain; charset=utf-8";

    /** An empty JSON object. */
    public static final GoJson.Content NO_DATA =
            json -> {
                json.writeStartObject();
                json.writeEndObject();
            };

    private HttpResponses() {}

    public static HttpReply json(GoJson.Content content) {
        return HttpReply.of(200, JSON, GoJson.indented(content));
    }

    /** Returns a 200 response with a record of the API, or with a list or a map of them. */
    public static HttpReply ok(Object value) {
        return json(json -> ApiJson.write(value, json));
    }

    /** Returns a response whose body is a JSON string and a newline. */
    public static HttpReply message(int status, String text) {
        return HttpReply.of(status, JSON, GoJson.indented(json -> json.writeString(text)));
    }

    /** Returns a plain-text 200 response, which a few PD endpoints use. */
    public static HttpReply text(String text) {
        return HttpReply.of(200, "text/plain; charset=UTF-8", text);
    }

    /**
     * Returns a JSON response for a record of the API, or a value in the representation of {@link
     * org.pdtoolkit.wire.JsonTree}.
     */
    public static HttpReply tree(int status, Object value) {
        return HttpReply.of(status, JSON, GoJson.indented(json -> GoJson.value(json, value)));
    }

    /**
     * Returns an error response with the fields {@code code}, {@code msg} and {@code data}.
     *
     * @param code {@code input} or {@code internal}
     */
    public static HttpReply codedError(int status, String code, String text, GoJson.Content data) {
        return HttpReply.of(
                        status,
                        JSON,
                        GoJson.indented(json -> {
                            json.writeStartObject();
                            json.writeStringField("code", code);
                            json.writeStringField("msg", text);
                            json.writeFieldName("data");
                            data.write(json);
                            json.writeEndObject();
                        }))
                .with("TiDB-Error-Code", code);
    }

    /** Returns an endpoint's error response for a catalogue entry. */
    public static HttpReply error(ErrorRow row, Object... arguments) {
        return message(row.httpStatus(), row.namedText(arguments)).withError(row);
    }

    /**
     * Returns an error raised before the request reached an endpoint: plain text, or a JSON string
     * in the v2 API.
     */
    public static HttpReply middlewareError(boolean v2, ErrorCatalogue row) {
        HttpReply reply =
                v2
                        ? HttpReply.of(row.httpStatus(), JSON_V2, GoJson.compact(row.namedText()))
                        : plain(row.httpStatus(), row.namedText() + "\n");
        return reply.withError(row);
    }

    public static HttpReply plain(int status, String text) {
        return HttpReply.of(status, TEXT, text).with("X-Content-Type-Options", "nosniff");
    }

    public static HttpReply notFound() {
        return plain(404, "404 page not found\n");
    }

    /**
     * Returns the 404 response for a path. The v2 and resource manager APIs use a different format.
     */
    static HttpReply notFound(String path) {
        return path.startsWith(Router.V2_ROOT) || path.startsWith(Router.RESOURCE_ROOT)
                ? HttpReply.of(404, "text/plain", "404 page not found")
                : notFound();
    }
}
