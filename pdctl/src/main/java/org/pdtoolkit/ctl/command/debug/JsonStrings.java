package org.pdtoolkit.ctl.command.debug;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.BufferedOutputStream;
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
    private byte[] buffer = new byte[1 << 16];
    private int position;
    private int limit;

    /** The start of the bytes in the buffer that were read but not yet copied. */
    private int pending;

    /** Decoded strings by a hash of their bytes. A long list repeats the same few field names. */
    private final Decoded[] recent = new Decoded[256];

    private static final class Decoded {
        final byte[] raw;
        final String text;

        Decoded(byte[] raw) {
            this.raw = raw;
            String literal = new String(raw, StandardCharsets.UTF_8);
            text = literal.indexOf('\\') < 0 ? literal : (String) Json.parse('"' + literal + '"');
        }
    }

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
        while (position < limit || fill(limit)) {
            byte next = buffer[position++];
            if (next == '"') {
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

    /** Reads more bytes. Copies those before {@code keep}, and moves the others to the front. */
    private boolean fill(int keep) throws IOException {
        out.write(buffer, pending, keep - pending);
        position = limit - keep;
        byte[] target = position > buffer.length / 2 ? new byte[2 * buffer.length] : buffer;
        System.arraycopy(buffer, keep, target, 0, position);
        buffer = target;
        pending = 0;
        limit = position + in.readNBytes(buffer, position, buffer.length - position);
        return limit > position;
    }

    /** Handles the string after an opening quote. Drops a string that does not end. */
    private void string() throws IOException {
        int from = position;
        int end = closingQuote(from);
        while (end < 0) {
            if (!fill(from)) {
                pending = limit;
                return;
            }
            from = 0;
            end = closingQuote(from);
        }
        position = end + 1;
        String text = decode(from, end);
        if (expectsName) {
            path.set(path.size() - 1, labelKey != null && text.equals("value") ? labelKey : text);
            expectsName = false;
            return;
        }
        String replacement = policy.apply(path, text);
        if (inObject() && path.getLast().equals("key")) {
            labelKey = text;
        }
        if (!replacement.equals(text)) {
            out.write(buffer, pending, from - pending);
            out.write(JsonStringEncoder.getInstance().quoteAsUTF8(replacement));
            pending = end;
        }
    }

    /** Returns the index of the quote that ends a string, or -1 if the buffer ends first. */
    private int closingQuote(int from) {
        byte[] bytes = buffer;
        for (int i = from; i < limit; i += bytes[i] == '\\' ? 2 : 1) {
            if (bytes[i] == '"') {
                return i;
            }
        }
        return -1;
    }

    private String decode(int from, int end) {
        int slot =
                (31 * (end - from) + 7 * buffer[from] + buffer[(from + end) / 2])
                        & (recent.length - 1);
        Decoded known = recent[slot];
        if (known == null || !Arrays.equals(known.raw, 0, known.raw.length, buffer, from, end)) {
            known = new Decoded(Arrays.copyOfRange(buffer, from, end));
            recent[slot] = known;
        }
        return known.text;
    }
}
