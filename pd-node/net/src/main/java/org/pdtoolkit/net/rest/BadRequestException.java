package org.pdtoolkit.net.rest;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.ErrorCatalogue;
import org.pdtoolkit.wire.ErrorRow;

/**
 * Thrown if a request's body, or an id in its path or query, cannot be parsed. The response has the
 * same JSON structure as PD's.
 */
public final class BadRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final Pattern UNFIT =
            Pattern.compile(
                    "json: cannot unmarshal (.+) into Go"
                            + " (?:struct field (\\w+)\\.(\\S+)|value) .*");

    private final transient GoJson.Content data;
    private final transient ErrorRow row;

    /**
     * Creates an exception for a parse error.
     *
     * @param offset position of the error in the body, counted from 1; 0 if unknown
     */
    public BadRequestException(String text, long offset) {
        this(ErrorCatalogue.BAD_JSON, text, data(text, offset));
    }

    /** Creates an exception that reports a catalogue error in the format of a parse error. */
    public BadRequestException(ApiException refused) {
        this(refused.row(), refused.getMessage(), data(refused.getMessage(), 0));
    }

    private BadRequestException(ErrorRow row, String text, GoJson.Content data) {
        super(text, null, false, false);
        this.data = data;
        this.row = row;
    }

    public ErrorRow row() {
        return row;
    }

    static BadRequestException number(String parser, String number, ApiException refused) {
        return new BadRequestException(
                refused.row(),
                refused.getMessage(),
                json -> {
                    json.writeStartObject();
                    json.writeStringField("Func", parser);
                    json.writeStringField("Num", number);
                    json.writeFieldName("Err");
                    HttpResponses.NO_DATA.write(json);
                    json.writeEndObject();
                });
    }

    /**
     * Returns the {@code data} object of the response: the fields of Go's {@code
     * UnmarshalTypeError} for a type mismatch, otherwise the offset.
     */
    private static GoJson.Content data(String text, long offset) {
        Matcher unfit = UNFIT.matcher(text);
        return json -> {
            json.writeStartObject();
            if (unfit.matches()) {
                json.writeStringField("Value", unfit.group(1));
                json.writeFieldName("Type");
                HttpResponses.NO_DATA.write(json);
                json.writeNumberField("Offset", offset);
                json.writeStringField("Struct", Objects.requireNonNullElse(unfit.group(2), ""));
                json.writeStringField("Field", Objects.requireNonNullElse(unfit.group(3), ""));
            } else if (offset > 0) {
                json.writeNumberField("Offset", offset);
            }
            json.writeEndObject();
        };
    }

    /** Returns the 400 response that most PD endpoints send for invalid input. */
    public HttpReply reply() {
        return HttpResponses.codedError(400, "input", getMessage(), data).withError(row);
    }
}
