package org.pdtoolkit.net.rest;

import com.fasterxml.jackson.core.JsonParseException;

/**
 * A syntax error in a JSON request body.
 *
 * @param offset the byte at which the parser stopped, counted from 1
 */
public record JsonSyntaxError(long offset) {
    public static JsonSyntaxError of(JsonParseException failure, byte[] body) {
        long offset = failure.getLocation().getByteOffset() + 1;
        return new JsonSyntaxError(Math.min(Math.max(offset, 1), body.length));
    }

    /**
     * Returns the message for the client. It starts with "invalid character", as PD's message does.
     */
    public String text() {
        return "invalid character near byte " + offset + ": the request body is not valid JSON";
    }
}
