package org.pdtoolkit.placement;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;

/** A record value of the form {@code name=value name=value}. Numbers are unsigned decimals. */
final class NamedFields {
    private final Map<String, String> fields = new LinkedHashMap<>();

    static NamedFields decode(Bytes value) {
        NamedFields decoded = new NamedFields();
        for (String field : value.toUtf8().split(" ", -1)) {
            int equals = field.indexOf('=');
            if (equals < 0) {
                throw new IllegalArgumentException("invalid field: expected name=value");
            }
            decoded.with(field.substring(0, equals), field.substring(equals + 1));
        }
        return decoded;
    }

    NamedFields with(String name, String value) {
        fields.put(name, value);
        return this;
    }

    NamedFields with(String name, long value) {
        return with(name, Long.toUnsignedString(value));
    }

    String text(String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the field " + name + " is missing");
        }
        return value;
    }

    long number(String name) {
        return Long.parseUnsignedLong(text(name));
    }

    Bytes encode() {
        return Bytes.utf8(
                fields.entrySet().stream()
                        .map(field -> field.getKey() + '=' + field.getValue())
                        .collect(Collectors.joining(" ")));
    }
}
