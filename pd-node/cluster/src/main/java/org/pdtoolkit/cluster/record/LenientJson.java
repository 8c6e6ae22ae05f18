package org.pdtoolkit.cluster.record;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.JsonTree;

/**
 * The readable part of a stored JSON document that {@link JsonTree} rejects. Values that are nested
 * too deeply or are too long are replaced by a placeholder, and a syntax error ends the document.
 *
 * @param value the readable part as a {@link JsonTree} value; null if nothing is readable
 * @param complete false if the rest of the document was lost to a syntax error
 */
public record LenientJson(Object value, boolean complete) {
    private static final int DEPTH_MAX = 8;
    private static final int NAME_CHARS_MAX = 10_000;
    private static final int NUMBER_CHARS_MAX = 400;
    private static final String PLACEHOLDER = "(unreadable)";

    /**
     * A JSON parser factory without Jackson's size and nesting limits. Memory use is bounded by the
     * size of the stored value.
     */
    private static final JsonFactory UNCONSTRAINED =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(Integer.MAX_VALUE)
                                    .maxNameLength(Integer.MAX_VALUE)
                                    .maxNumberLength(Integer.MAX_VALUE)
                                    .build())
                    .build();

    /**
     * Parses as much of a stored document as possible. Does not throw if the document is malformed.
     */
    public static LenientJson parse(Bytes json) {
        try {
            return new LenientJson(JsonTree.parse(json), true);
        } catch (IllegalArgumentException e) {
            return salvage(json);
        }
    }

    private static LenientJson salvage(Bytes json) {
        ByteArrayOutputStream readable = new ByteArrayOutputStream();
        boolean complete;
        // Closing the generator closes the objects and arrays that are still open.
        try (JsonGenerator out = UNCONSTRAINED.createGenerator(readable)) {
            complete = copy(json, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        try {
            return new LenientJson(JsonTree.parse(Bytes.wrap(readable.toByteArray())), complete);
        } catch (IllegalArgumentException e) {
            return new LenientJson(null, false);
        }
    }

    private static boolean copy(Bytes json, JsonGenerator out) {
        try (JsonParser in = UNCONSTRAINED.createParser(json.toArray())) {
            do {
                JsonToken token = in.nextToken();
                if (token == null) {
                    return false;
                }
                if (token.isStructEnd()) {
                    out.copyCurrentEvent(in);
                } else if (token != JsonToken.FIELD_NAME) {
                    copyValue(in, out);
                }
            } while (!in.getParsingContext().inRoot());
            return in.nextToken() == null;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Copies one value. The field name is written only after the value is read, so that a syntax
     * error leaves no name without a value.
     */
    private static void copyValue(JsonParser in, JsonGenerator out) throws IOException {
        JsonToken token = in.currentToken();
        String text = in.getText();
        String name = out.getOutputContext().inObject() ? in.currentName() : null;
        if (name != null) {
            out.writeFieldName(name.length() > NAME_CHARS_MAX ? PLACEHOLDER : name);
        }
        if (token.isStructStart() && out.getOutputContext().getNestingDepth() >= DEPTH_MAX) {
            out.writeString(PLACEHOLDER);
            in.skipChildren();
        } else if (!token.isNumeric()) {
            out.copyCurrentEvent(in);
        } else if (isReadableNumber(text)) {
            out.writeNumber(text);
        } else {
            out.writeString(PLACEHOLDER);
        }
    }

    private static boolean isReadableNumber(String text) {
        return text.length() <= NUMBER_CHARS_MAX && !text.matches(".*[eE][-+]?\\d{9,}");
    }
}
