package org.pdtoolkit.ctl.command.debug;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.pdtoolkit.ctl.client.Json;

/**
 * Copies a JSON document of any size and replaces its string values. All other bytes are kept, so
 * commands print the same under {@code --bundle} as on the cluster.
 */
final class JsonStrings {
    /** Chooses the replacement of a string value. */
    interface Policy {
        /**
         * Returns the string to write.
         *
         * @param path the names of the enclosing fields, outermost first. The {@code value} of a
         *     label has the label's {@code key} as its name
         */
        String apply(List<String> path, String value);
    }

    private final InputStream in;
    private final OutputStream out;
    private final Policy policy;
    private final byte[] buffer = new byte[1 << 16];
    private int position;
    private int limit;

    /** The start of the bytes in the buffer that were read but not yet copied. */
    private int pending;

    private final List<String> path = new ArrayList<>();

    /** The opening brackets of the enclosing objects and arrays. */
    private final StringBuilder open = new StringBuilder();

    private boolean expectsName;
    private String labelKey;

    private JsonStrings(InputStream in, OutputStream out, Policy policy) {
        this.in = in;
        this.out = out;
        this.policy = policy;
    }

    static void copy(InputStream in, OutputStream out, Policy policy) throws IOException {
        BufferedOutputStream buffered = new BufferedOutputStream(out, 1 << 16);
        new JsonStrings(in, buffered, policy).run();
        buffered.flush();
    }

    private void run() throws IOException {
        while (position < limit || fill()) {
            byte next = buffer[position++];
            if (next == '"') {
                out.write(buffer, pending, position - pending);
                string();
            } else if (next == '{' || next == '[') {
                open.append((char) next);
                expectsName = next == '{';
                labelKey = null;
                if (expectsName) {
                    path.add("");
                }
            } else if (next == ',') {
                expectsName = inObject();
            } else if ((next == '}' || next == ']') && !open.isEmpty()) {
                if (inObject()) {
                    path.removeLast();
                }
                open.setLength(open.length() - 1);
                expectsName = false;
                labelKey = null;
            }
        }
    }

    private boolean inObject() {
        return !open.isEmpty() && open.charAt(open.length() - 1) == '{';
    }

    private boolean fill() throws IOException {
        out.write(buffer, pending, limit - pending);
        limit = in.readNBytes(buffer, 0, buffer.length);
        position = 0;
        pending = 0;
        return limit > 0;
    }

    /** Handles the string after an opening quote. Drops a string that does not end. */
    private void string() throws IOException {
        byte[] raw = literal();
        if (raw == null) {
            return;
        }
        String text = new String(raw, StandardCharsets.UTF_8);
        if (text.indexOf('\\') >= 0) {
            text = (String) Json.parse('"' + text + '"');
        }
        String replacement = text;
        if (expectsName) {
            path.set(path.size() - 1, labelKey != null && text.equals("value") ? labelKey : text);
            expectsName = false;
        } else {
            replacement = policy.apply(path, text);
            if (inObject() && path.getLast().equals("key")) {
                labelKey = text;
            }
        }
        out.write(
                replacement.equals(text)
                        ? raw
                        : JsonStringEncoder.getInstance().quoteAsUTF8(replacement));
        out.write('"');
    }

    /** Reads up to the closing quote, and returns the bytes before it; null at the end. */
    private byte[] literal() throws IOException {
        ByteArrayOutputStream earlier = null;
        boolean escaped = false;
        do {
            int from = position;
            while (position < limit) {
                byte next = buffer[position++];
                if (next == '"' && !escaped) {
                    pending = position;
                    if (earlier == null) {
                        return Arrays.copyOfRange(buffer, from, position - 1);
                    }
                    earlier.write(buffer, from, position - 1 - from);
                    return earlier.toByteArray();
                }
                escaped = next == '\\' && !escaped;
            }
            earlier = earlier == null ? new ByteArrayOutputStream() : earlier;
            earlier.write(buffer, from, limit - from);
            pending = limit;
        } while (fill());
        return null;
    }
}
