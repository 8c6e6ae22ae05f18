package org.pdtoolkit.net.rest;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.SerializableString;
import com.fasterxml.jackson.core.io.CharacterEscapes;
import com.fasterxml.jackson.core.io.SerializedString;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter.Indenter;
import com.fasterxml.jackson.core.util.Separators;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.JsonNumber;

/**
 * Writes JSON byte for byte like PD's encoder: two-space indent, a trailing newline, {@code <},
 * {@code >} and {@code &} escaped, and lower-case hex digits.
 */
public final class GoJson {
    private static final JsonFactory FACTORY =
            new JsonFactoryBuilder().characterEscapes(new Escapes()).rootValueSeparator("").build();
    private static final Indenter TWO_BLANKS = new EncodedIndenter("  ");
    private static final Indenter FOUR_BLANKS = new EncodedIndenter("    ");
    private static final Separators SEPARATORS =
            Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withObjectEmptySeparator("")
                    .withArrayEmptySeparator("");

    private GoJson() {}

    /** Writes one JSON value. */
    public interface Content {
        void write(JsonGenerator json) throws IOException;
    }

    /** Encodes with a two-space indent and a trailing newline. */
    public static byte[] indented(Content content) {
        return indented(
                TWO_BLANKS,
                json -> {
                    content.write(json);
                    json.writeRaw('\n');
                });
    }

    /** Encodes like the v2 API: a four-space indent and no trailing newline. */
    public static byte[] indentedWide(Content content) {
        return indented(FOUR_BLANKS, content);
    }

    private static byte[] indented(Indenter indent, Content content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.setPrettyPrinter(printer(indent));
            content.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    private static DefaultPrettyPrinter printer(Indenter indent) {
        return new DefaultPrettyPrinter(SEPARATORS)
                .withArrayIndenter(indent)
                .withObjectIndenter(indent);
    }

    /** Encodes one document with a two-space indent, a part at a time. Not thread-safe. */
    public static final class Parts {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();
        private JsonGenerator json;

        /** Returns the bytes of a part, which may open and close any levels. */
        public byte[] next(Content part) {
            try {
                if (json == null) {
                    json = FACTORY.createGenerator(out).setPrettyPrinter(printer(TWO_BLANKS));
                }
                out.reset();
                part.write(json);
                json.flush();
                return out.toByteArray();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Encodes a JSON string without a trailing newline. */
    public static byte[] compact(String text) {
        return compact(json -> json.writeString(text));
    }

    /** Encodes without whitespace or a trailing newline. */
    public static byte[] compact(Content content) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(512);
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            content.write(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /**
     * Writes a record of the API, or a value in the representation of {@link
     * org.pdtoolkit.wire.JsonTree}.
     */
    public static void value(JsonGenerator json, Object value) throws IOException {
        if (value instanceof Map<?, ?> fields) {
            json.writeStartObject();
            for (Map.Entry<?, ?> field : fields.entrySet()) {
                json.writeFieldName((String) field.getKey());
                value(json, field.getValue());
            }
            json.writeEndObject();
        } else if (value instanceof Collection<?> items) {
            json.writeStartArray();
            for (Object item : items) {
                value(json, item);
            }
            json.writeEndArray();
        } else if (value instanceof Boolean flag) {
            json.writeBoolean(flag);
        } else if (value instanceof Double || value instanceof BigDecimal) {
            json.writeNumber(JsonNumber.of(((Number) value).doubleValue()).text());
        } else if (value instanceof Number number) {
            json.writeNumber(number.toString());
        } else if (value instanceof Record) {
            ApiJson.write(value, json);
        } else if (value == null) {
            json.writeNull();
        } else {
            json.writeString((String) value);
        }
    }

    public static void unsignedField(JsonGenerator json, String name, long value)
            throws IOException {
        json.writeFieldName(name);
        unsigned(json, value);
    }

    public static void unsigned(JsonGenerator json, long value) throws IOException {
        if (value >= 0) {
            json.writeNumber(value);
        } else {
            json.writeNumber(Long.toUnsignedString(value));
        }
    }

    /** Writes a string field unless the value is empty, like Go's {@code omitempty}. */
    public static void optionalField(JsonGenerator json, String name, String value)
            throws IOException {
        if (!value.isEmpty()) {
            json.writeStringField(name, value);
        }
    }

    public static void arrayField(JsonGenerator json, String name, Collection<String> values)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (String value : values) {
            json.writeString(value);
        }
        json.writeEndArray();
    }

    /** Writes a line break and its indentation as bytes, instead of a character at a time. */
    private static final class EncodedIndenter implements Indenter {
        private final SerializedString[] lineBreaks = new SerializedString[8];
        private final SerializedString unit;

        EncodedIndenter(String blanks) {
            unit = new SerializedString(blanks);
            Arrays.setAll(lineBreaks, level -> new SerializedString("\n" + blanks.repeat(level)));
        }

        @Override
        public void writeIndentation(JsonGenerator json, int level) throws IOException {
            json.writeRaw(lineBreaks[Math.min(level, lineBreaks.length - 1)]);
            for (int deeper = lineBreaks.length; deeper <= level; deeper++) {
                json.writeRaw(unit);
            }
        }

        @Override
        public boolean isInline() {
            return false;
        }
    }

    private static final class Escapes extends CharacterEscapes {
        private static final long serialVersionUID = 1L;
        private static final char LINE_SEPARATOR = '\u2028';
        private static final char PARAGRAPH_SEPARATOR = '\u2029';
        private static final int CONTROLS = 0x20;

        private final int[] ascii;

        Escapes() {
            ascii = standardAsciiEscapesForJSON();
            for (int c = 0; c < CONTROLS; c++) {
                if (ascii[c] == ESCAPE_STANDARD) {
                    ascii[c] = ESCAPE_CUSTOM;
                }
            }
            ascii['<'] = ESCAPE_CUSTOM;
            ascii['>'] = ESCAPE_CUSTOM;
            ascii['&'] = ESCAPE_CUSTOM;
        }

        @Override
        public int[] getEscapeCodesForAscii() {
            return ascii.clone();
        }

        @Override
        public SerializableString getEscapeSequence(int c) {
            if (c < ascii.length && ascii[c] == ESCAPE_CUSTOM
                    || c == LINE_SEPARATOR
                    || c == PARAGRAPH_SEPARATOR) {
                return new SerializedString(String.format("\\u%04x", c));
            }
            return null;
        }
    }
}
