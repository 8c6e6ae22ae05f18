package org.pdtoolkit.ctl.cli;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.units.Located;

/**
 * A JSON file written by the user. Each value keeps its line, for error messages.
 *
 * @param text the content, without a byte order mark
 */
public record JsonFile(String name, String text, Located root) {
    /**
     * Reads a file.
     *
     * @throws CtlException if it cannot be read, is not JSON, or repeats a field in one object
     */
    public static JsonFile read(String name) {
        String text = UserFiles.read(name);
        try (JsonParser parser = new JsonFactory().createParser(text)) {
            if (parser.nextToken() == null) {
                throw CtlException.usage(
                        name + " is empty",
                        "the matching 'load' command writes a file in the expected format");
            }
            Located root = value(parser);
            if (parser.nextToken() != null) {
                throw new JsonParseException(
                        parser, "a second value follows the first; put them in one list");
            }
            return new JsonFile(name, text, root);
        } catch (JsonProcessingException e) {
            throw invalid(name, text, e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Located value(JsonParser parser) throws IOException {
        int line = parser.currentTokenLocation().getLineNr();
        Object content =
                switch (parser.currentToken()) {
                    case START_OBJECT -> fields(parser);
                    case START_ARRAY -> items(parser);
                    case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> new JsonNumber(parser.getText());
                    case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
                    case VALUE_NULL -> null;
                    default -> parser.getText();
                };
        return new Located(content, line);
    }

    private static Map<String, Located> fields(JsonParser parser) throws IOException {
        Map<String, Located> fields = new LinkedHashMap<>();
        // PD matches field names without regard to case, and would keep only the last value.
        Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String field = parser.currentName();
            if (!seen.add(field)) {
                throw new JsonParseException(
                        parser,
                        "the field '" + field + "' appears twice",
                        parser.currentTokenLocation());
            }
            parser.nextToken();
            fields.put(field, value(parser));
        }
        return fields;
    }

    private static List<Located> items(JsonParser parser) throws IOException {
        List<Located> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            items.add(value(parser));
        }
        return items;
    }

    private static CtlException invalid(String name, String text, JsonProcessingException e) {
        JsonLocation at = e.getLocation();
        int offset =
                at == null ? 0 : (int) Math.min(Math.max(0, at.getCharOffset()), text.length());
        String before = text.substring(0, offset).stripTrailing();
        char found = offset < text.length() ? text.charAt(offset) : ' ';
        int line = at == null ? 1 : at.getLineNr();
        // Jackson's messages end with details of its own configuration.
        String why =
                e.getOriginalMessage()
                        .split("\n| \\((?:for |start marker|not recognized)|: enable `", 2)[0];
        String hint = "correct the line; the matching 'load' command writes a valid file";
        if (before.endsWith(",") && (found == '}' || found == ']')) {
            why = "a comma before '" + found + "'";
            line = (int) before.lines().count();
            hint = "remove the comma; JSON allows none after the last item";
        } else if (found == '/' || found == '#') {
            hint = "remove the comment; JSON has no comments";
        } else if ("'\u2018\u2019\u201c\u201d".indexOf(found) >= 0) {
            hint = "JSON needs straight double quotes";
        }
        return CtlException.usage(name + ":" + line + ": invalid JSON: " + why, hint);
    }

    /** Returns a usage error that names the file, and the line of a value that has one. */
    public CtlException error(Located at, String message, String hint) {
        return CtlException.usage(
                name + (at.line() == 0 ? "" : ":" + at.line()) + ": " + message, hint);
    }
}
