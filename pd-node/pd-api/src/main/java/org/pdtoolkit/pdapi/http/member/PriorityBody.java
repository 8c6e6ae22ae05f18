package org.pdtoolkit.pdapi.http.member;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonEOFException;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalInt;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.JsonSyntaxError;
import org.pdtoolkit.wire.ErrorCatalogue;

/**
 * Parses {@code {"leader-priority": number}}. As in PD, a fraction is truncated and other keys are
 * ignored.
 */
final class PriorityBody {
    private static final int DEPTH_MAX = 64;
    private static final JsonFactory FACTORY =
            JsonFactory.builder()
                    .streamReadConstraints(
                            StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).build())
                    .build();

    private PriorityBody() {}

    /**
     * The result of parsing.
     *
     * @param priority empty if the body has no priority
     * @param refusal the error response, if the body is invalid
     */
    record Result(OptionalInt priority, Optional<HttpReply> refusal) {}

    static Result read(byte[] body) {
        try (JsonParser json = FACTORY.createParser(body)) {
            JsonToken first = json.nextToken();
            if (first == null) {
                return refused(decoderProblem("unexpected EOF", -1));
            }
            if (first == JsonToken.VALUE_NULL) {
                return new Result(OptionalInt.empty(), Optional.empty());
            }
            if (first != JsonToken.START_OBJECT) {
                return refused(
                        decoderProblem("json: cannot unmarshal into an object of properties", 0));
            }
            return readObject(json);
        } catch (JsonEOFException e) {
            return refused(decoderProblem("unexpected EOF", -1));
        } catch (JsonParseException e) {
            JsonSyntaxError problem = JsonSyntaxError.of(e, body);
            return refused(decoderProblem(problem.text(), problem.offset()));
        } catch (IOException e) {
            return refused(decoderProblem("invalid JSON body", 0));
        }
    }

    private static Result readObject(JsonParser json) throws IOException {
        OptionalInt priority = OptionalInt.empty();
        boolean bad = false;
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            boolean wanted = json.currentName().equals("leader-priority");
            JsonToken value = json.nextToken();
            if (!wanted) {
                json.skipChildren();
            } else if (value.isNumeric() && Math.abs(json.getDoubleValue()) < Integer.MAX_VALUE) {
                priority = OptionalInt.of((int) json.getDoubleValue());
                bad = false;
            } else {
                json.skipChildren();
                bad = true;
            }
        }
        return bad
                ? refused(HttpResponses.error(ErrorCatalogue.BAD_LEADER_PRIORITY))
                : new Result(priority, Optional.empty());
    }

    private static Result refused(HttpReply reply) {
        return new Result(OptionalInt.empty(), Optional.of(reply));
    }

    /**
     * Returns PD's error response for a body that is not valid JSON.
     *
     * @param offset the number of bytes up to and including the invalid one; negative if the body
     *     is truncated
     */
    private static HttpReply decoderProblem(String text, long offset) {
        return HttpReply.of(
                        ErrorCatalogue.BAD_JSON.httpStatus(),
                        HttpResponses.JSON,
                        GoJson.indented(json -> {
                            json.writeStartObject();
                            json.writeStringField("code", "input");
                            json.writeStringField("msg", ErrorCatalogue.BAD_JSON.text(text));
                            json.writeObjectFieldStart("data");
                            if (offset >= 0) {
                                json.writeNumberField("Offset", offset);
                            }
                            json.writeEndObject();
                            json.writeEndObject();
                        }))
                .with("TiDB-Error-Code", "input")
                .withError(ErrorCatalogue.BAD_JSON);
    }
}
