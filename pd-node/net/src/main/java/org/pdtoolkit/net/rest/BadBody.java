package org.pdtoolkit.net.rest;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.net.port.HttpReply;

/** A request whose body, or an id in whose path, cannot be read; in the words of Go's decoders. */
public final class BadBody extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private static final Pattern UNFIT =
            Pattern.compile(
                    "json: cannot unmarshal (.+) into Go"
                            + " (?:struct field (\\w+)\\.(\\S+)|value) .*");

    private final transient GoJson.Content data;

    /**
     * @param offset bytes up to and with the offending one; 0 when unknown
     */
    public BadBody(String text, long offset) {
        this(text, data(text, offset));
    }

    private BadBody(String text, GoJson.Content data) {
        super(text, null, false, false);
        this.data = data;
    }

    static BadBody number(String parser, String number, String text) {
        return new BadBody(
                text,
                json -> {
                    json.writeStartObject();
                    json.writeStringField("Func", parser);
                    json.writeStringField("Num", number);
                    json.writeFieldName("Err");
                    Replies.NO_DATA.write(json);
                    json.writeEndObject();
                });
    }

    /** The fields of Go's error, which has more of them for a value of another type. */
    private static GoJson.Content data(String text, long offset) {
        Matcher unfit = UNFIT.matcher(text);
        return json -> {
            json.writeStartObject();
            if (unfit.matches()) {
                json.writeStringField("Value", unfit.group(1));
                json.writeFieldName("Type");
                Replies.NO_DATA.write(json);
                json.writeNumberField("Offset", offset);
                json.writeStringField("Struct", Objects.requireNonNullElse(unfit.group(2), ""));
                json.writeStringField("Field", Objects.requireNonNullElse(unfit.group(3), ""));
            } else if (offset > 0) {
                json.writeNumberField("Offset", offset);
            }
            json.writeEndObject();
        };
    }

    /** The form that most of PD's pages have for it. */
    public HttpReply reply() {
        return Replies.coded(400, "input", getMessage(), data);
    }
}
