package org.pdtoolkit.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Formats protobuf messages in Go's compact text format, which PD uses in error messages: {@code
 * id:2 region_epoch:<conf_ver:1 version:1 > }. Fields appear in declaration order, each followed by
 * a space.
 *
 * <p>Source: {@code CompactTextString} of github.com/gogo/protobuf.
 */
public final class GoText {
    private static final int PRINTABLE_FIRST = 0x20;
    private static final int PRINTABLE_LAST = 0x7e;

    private GoText() {}

    public static String of(Message message) {
        StringBuilder text = new StringBuilder();
        message(text, message);
        return text.toString();
    }

    /** Formats like {@link #of}, without the trailing space. */
    public static String trimmed(Message message) {
        return of(message).strip();
    }

    private static void message(StringBuilder text, Message message) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isRepeated()) {
                for (Object item : (List<?>) message.getField(field)) {
                    field(text, field, item);
                }
            } else if (message.hasField(field)) {
                field(text, field, message.getField(field));
            }
        }
    }

    private static void field(StringBuilder text, FieldDescriptor field, Object value) {
        text.append(field.getName()).append(':');
        switch (field.getType()) {
            case MESSAGE, GROUP -> {
                text.append('<');
                message(text, (Message) value);
                text.append('>');
            }
            case STRING -> quoted(text, ((String) value).getBytes(StandardCharsets.UTF_8));
            case BYTES -> quoted(text, ((ByteString) value).toByteArray());
            case ENUM -> text.append(((EnumValueDescriptor) value).getName());
            case UINT64, FIXED64 -> text.append(Long.toUnsignedString((Long) value));
            case UINT32, FIXED32 -> text.append(Integer.toUnsignedString((Integer) value));
            default -> text.append(value);
        }
        text.append(' ');
    }

    private static void quoted(StringBuilder text, byte[] value) {
        text.append('"');
        for (byte b : value) {
            int c = Byte.toUnsignedInt(b);
            switch (c) {
                case '\n' -> text.append("\\n");
                case '\r' -> text.append("\\r");
                case '\t' -> text.append("\\t");
                case '"' -> text.append("\\\"");
                case '\\' -> text.append("\\\\");
                default -> {
                    if (c >= PRINTABLE_FIRST && c <= PRINTABLE_LAST) {
                        text.append((char) c);
                    } else {
                        text.append(String.format("\\%03o", c));
                    }
                }
            }
        }
        text.append('"');
    }
}
