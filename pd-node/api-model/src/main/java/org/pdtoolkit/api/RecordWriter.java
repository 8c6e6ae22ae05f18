package org.pdtoolkit.api;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.jr.ob.api.ReaderWriterProvider;
import com.fasterxml.jackson.jr.ob.api.ValueWriter;
import com.fasterxml.jackson.jr.ob.impl.JSONWriter;
import java.io.IOException;
import java.time.Instant;
import java.util.Collection;

/** Makes jackson-jr write Go's numbers, and leave out the fields that a record declares so. */
final class RecordWriter extends ReaderWriterProvider implements ValueWriter {
    @Override
    public ValueWriter findValueWriter(JSONWriter context, Class<?> type) {
        return type.isRecord() || type.isEnum() || type == Double.class || type == Instant.class
                ? this
                : null;
    }

    @Override
    public Class<?> valueType() {
        return Object.class;
    }

    @Override
    public void writeValue(JSONWriter context, JsonGenerator out, Object value) throws IOException {
        if (value instanceof JsonNumber number) {
            out.writeNumber(number.text());
        } else if (value instanceof Double number) {
            out.writeNumber(JsonNumber.of(number).text());
        } else if (value instanceof Enum<?> constant) {
            out.writeString(JsonSchema.word(constant));
        } else if (value instanceof Instant time) {
            out.writeString(time.toString());
        } else {
            out.writeStartObject();
            writeFields(context, out, value);
            out.writeEndObject();
        }
    }

    private static void writeFields(JSONWriter context, JsonGenerator out, Object record)
            throws IOException {
        for (RecordField field : RecordField.of(record.getClass())) {
            Object content = field.valueIn(record);
            if (field.omits(content)) {
                continue;
            }
            if (field.unwrapped()) {
                writeFields(context, out, content);
            } else {
                out.writeFieldName(field.name());
                context.writeValue(field.unsigned() ? unsigned(content) : content);
            }
        }
    }

    private static Object unsigned(Object value) {
        if (value instanceof Collection<?> items) {
            return items.stream().map(RecordWriter::unsigned).toList();
        }
        return value instanceof Long number && number < 0 ? JsonNumber.unsigned(number) : value;
    }
}
