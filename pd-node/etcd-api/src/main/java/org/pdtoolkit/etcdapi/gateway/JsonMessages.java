package org.pdtoolkit.etcdapi.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts protobuf messages to and from JSON: proto field names, bytes in base64, 64-bit integers
 * as strings, enums by name, and default values omitted. The parser also accepts enum numbers and
 * camelCase names, and ignores unknown fields.
 *
 * <p>Thread-safe.
 */
public final class JsonMessages {
    private static final int DEPTH_MAX = 200;

    /**
     * Maximum number of JSON tokens in a body. This extra limit is needed because protobuf's JSON
     * parser uses more memory per value than the client port's memory budget assumes.
     */
    private static final int TOKENS_MAX = 300_000;

    /**
     * Maximum number of requests in the body of a streaming call. Limited because they are all sent
     * to the service at once, without flow control.
     */
    private static final int MESSAGES_MAX = 10_000;

    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxNestingDepth(DEPTH_MAX)
                                    .maxTokenCount(TOKENS_MAX)
                                    // No string length limit is needed: the client port already
                                    // limits the body size.
                                    .maxStringLength(Integer.MAX_VALUE)
                                    .build())
                    .build();
    private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    private JsonMessages() {}

    /** Thrown if a body is not valid JSON for the request type. */
    public static final class BadBodyException extends Exception {
        private static final long serialVersionUID = 1L;

        BadBodyException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * Parses the first JSON value of a body as the request. As in etcd, trailing data is ignored,
     * and an empty body is the empty message.
     */
    public static <T extends Message> T first(MethodDescriptor<T, ?> method, byte[] body)
            throws BadBodyException {
        List<String> values = values(body, 1);
        return values.isEmpty() ? prototype(method) : parse(prototype(method), values.get(0));
    }

    /** Parses each JSON value of a body as one request of a stream. */
    static <T extends Message> List<T> all(MethodDescriptor<T, ?> method, byte[] body)
            throws BadBodyException {
        List<T> messages = new ArrayList<>(1);
        List<String> values = values(body, MESSAGES_MAX + 1);
        if (values.size() > MESSAGES_MAX) {
            throw new BadBodyException(
                    "the body has more than " + MESSAGES_MAX + " requests; split it", null);
        }
        for (String value : values) {
            messages.add(parse(prototype(method), value));
        }
        return messages;
    }

    private static <T extends Message> T prototype(MethodDescriptor<T, ?> method) {
        PrototypeMarshaller<T> marshaller = (PrototypeMarshaller<T>) method.getRequestMarshaller();
        return marshaller.getMessagePrototype();
    }

    // The cast is safe: the prototype's builder builds a message of the same type.
    @SuppressWarnings("unchecked")
    private static <T extends Message> T parse(T prototype, String json) throws BadBodyException {
        Message.Builder builder = prototype.newBuilderForType();
        try {
            PARSER.merge(json, builder);
        } catch (InvalidProtocolBufferException | IllegalStateException e) {
            throw new BadBodyException(String.valueOf(e.getMessage()), e);
        }
        return (T) builder.build();
    }

    /**
     * Splits a body into its top-level JSON values and validates them with Jackson. The validation
     * is needed because protobuf's JSON parser accepts some invalid JSON.
     */
    private static List<String> values(byte[] body, int valuesMax) throws BadBodyException {
        List<String> values = new ArrayList<>(1);
        try (JsonParser json = FACTORY.createParser(body)) {
            while (values.size() < valuesMax && json.nextToken() != null) {
                StringWriter text = new StringWriter();
                try (JsonGenerator copy = FACTORY.createGenerator(text)) {
                    copy.copyCurrentStructure(json);
                }
                values.add(text.toString());
            }
        } catch (JsonProcessingException e) {
            throw new BadBodyException(e.getOriginalMessage(), e);
        } catch (IOException e) {
            throw new BadBodyException(String.valueOf(e.getMessage()), e);
        }
        return values;
    }

    static String print(Message message) {
        try {
            return PRINTER.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot convert the response to JSON", e);
        }
    }

    /** Formats a status as {@code {"code":3,"message":"…"}}. */
    static String print(Status status) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(128);
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            json.writeNumberField("code", status.getCode().value());
            if (status.getDescription() != null) {
                json.writeStringField("message", status.getDescription());
            }
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toString(StandardCharsets.UTF_8);
    }
}
