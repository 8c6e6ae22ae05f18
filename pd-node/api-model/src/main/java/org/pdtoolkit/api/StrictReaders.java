package org.pdtoolkit.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.jr.ob.api.ReaderWriterModifier;
import com.fasterxml.jackson.jr.ob.api.ValueReader;
import com.fasterxml.jackson.jr.ob.impl.BeanConstructors;
import com.fasterxml.jackson.jr.ob.impl.BeanReader;
import com.fasterxml.jackson.jr.ob.impl.JSONReader;
import com.fasterxml.jackson.jr.ob.impl.POJODefinition;
import com.fasterxml.jackson.jr.ob.impl.RecordsHelpers;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.RecordField.Presence;

/**
 * Makes jackson-jr refuse a missing field and a value of another type. By itself it reads both as 0
 * or null, which often means that all is well.
 */
final class StrictReaders extends ReaderWriterModifier {
    private static final Object ABSENT = new Object();

    @Override
    public POJODefinition pojoDefinitionForDeserialization(JSONReader context, Class<?> type) {
        List<RecordField> fields = type.isRecord() ? RecordField.of(type) : List.of();
        POJODefinition.Prop[] properties = new POJODefinition.Prop[fields.size()];
        for (int i = 0; i < properties.length; i++) {
            RecordField field = fields.get(i);
            properties[i] =
                    new POJODefinition.Prop(
                            field.name(), field.accessor().getName(), null, null, null, null, null);
        }
        return new POJODefinition(type, properties, new BeanConstructors(type));
    }

    @Override
    public ValueReader modifyValueReader(JSONReader context, Class<?> type, ValueReader reader) {
        return new TypeCheck(
                type,
                type.isRecord() && reader instanceof BeanReader bean
                        ? new RecordReader(bean)
                        : reader);
    }

    /** Marks the fields that a document lacks. */
    private static final class RecordReader extends BeanReader {
        RecordReader(BeanReader bean) {
            super(
                    bean.valueType(),
                    bean.propertiesByName(),
                    new PresenceCheck(bean.valueType()),
                    null,
                    null);
            Arrays.fill(_recordNullValues, ABSENT);
        }
    }

    /** Fills in the optional fields before a record is created. */
    private static final class PresenceCheck extends BeanConstructors {
        private final List<RecordField> fields;

        PresenceCheck(Class<?> type) {
            super(type);
            fields = RecordField.of(type);
            addRecordConstructor(RecordsHelpers.findCanonicalConstructor(type)).forceAccess();
        }

        @Override
        protected Object createRecord(Object[] values) throws Exception {
            for (int i = 0; i < values.length; i++) {
                if (values[i] == null || ABSENT.equals(values[i])) {
                    RecordField field = fields.get(i);
                    Class<?> type = field.accessor().getReturnType();
                    boolean mayBeNull =
                            type == List.class || type == Map.class || type == Object.class;
                    if (field.presence() == Presence.REQUIRED
                            && !(mayBeNull && values[i] == null)) {
                        throw InvalidJsonException.missing(field.name());
                    }
                    values[i] = field.zero();
                }
            }
            return super.createRecord(values);
        }
    }

    /** Reads scalars exactly, and checks the first token of any other value. */
    private static final class TypeCheck extends ValueReader {
        private final ValueReader reader;

        TypeCheck(Class<?> type, ValueReader reader) {
            super(type);
            this.reader = reader;
        }

        @Override
        public Object read(JSONReader context, JsonParser in) throws IOException {
            Class<?> type = valueType();
            if (type == Object.class) {
                return ApiJson.tree(in);
            } else if (in.hasToken(JsonToken.VALUE_NULL) && !in.getParsingContext().inArray()) {
                return null;
            } else if (type == String.class) {
                return expect(in, JsonToken.VALUE_STRING, "a string").getText();
            } else if (type == List.class) {
                return reader.read(context, expect(in, JsonToken.START_ARRAY, "a list"));
            } else if (type == Map.class || type.isRecord()) {
                return reader.read(context, expect(in, JsonToken.START_OBJECT, "an object"));
            }
            return scalar(type, in);
        }
    }

    /** Reads a number, a boolean or a time. PD quotes some numbers and booleans. */
    private static Object scalar(Class<?> type, JsonParser in) throws IOException {
        String expected = "an integer";
        try {
            if (type == long.class || type == Long.class) {
                if (in.hasToken(JsonToken.VALUE_NUMBER_INT)
                        && in.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
                    return in.getLongValue();
                }
                String text = in.getText();
                return text.startsWith("-") ? Long.parseLong(text) : Long.parseUnsignedLong(text);
            } else if (type == int.class || type == Integer.class) {
                return Integer.parseInt(in.getText());
            } else if (type == double.class || type == Double.class) {
                expected = "a number";
                return Double.parseDouble(in.getText());
            } else if (type == Instant.class) {
                expected = "a time";
                return OffsetDateTime.parse(in.getText()).toInstant();
            } else if (type != boolean.class && type != Boolean.class) {
                throw new IllegalStateException("a record must not have a component of " + type);
            }
            expected = "true or false";
            if (in.getText().equals("true") || in.getText().equals("false")) {
                return Boolean.parseBoolean(in.getText());
            }
        } catch (NumberFormatException | DateTimeException e) {
            // Reported below.
        }
        throw mistyped(in, expected);
    }

    /** Returns the parser if it is at the token, and fails otherwise. */
    static JsonParser expect(JsonParser in, JsonToken token, String expected) throws IOException {
        if (!in.hasToken(token)) {
            throw mistyped(in, expected);
        }
        return in;
    }

    private static InvalidJsonException mistyped(JsonParser in, String expected)
            throws IOException {
        String json = in.currentToken() == null ? "nothing" : ApiJson.write(ApiJson.tree(in));
        JsonStreamContext parent = in.getParsingContext();
        while (parent.inArray()) {
            parent = parent.getParent();
        }
        return InvalidJsonException.mistyped(
                parent.inRoot() ? "" : parent.getCurrentName(), json, expected);
    }
}
