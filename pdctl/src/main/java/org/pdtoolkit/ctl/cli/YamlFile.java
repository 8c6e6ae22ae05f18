package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.cli.JsonFile.Value;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.units.BomText;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Reads a YAML or JSON file written by the user. Every scalar but null stays a string, and the
 * caller converts it to the type that it expects. YAML's own typing would turn the key 74e5 into a
 * number, and the zone "no" into false.
 */
public final class YamlFile {
    /** The file name that stands for standard input. */
    public static final String STANDARD_INPUT = "-";

    private static final int DEPTH_MAX = 32;

    /** The limit on what aliases repeat. A value counts its characters and {@link #VALUE_SIZE}. */
    private static final long REPEATED_MAX = 16 << 20;

    private static final int VALUE_SIZE = 16;

    /** The parser copies the prefix of a %TAG directive for each value that uses it. */
    private static final int TAG_CHARS_MAX = 256;

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    private static final Pattern FENCE = Pattern.compile("(?m)^```\\w*$");
    private static final Pattern PASTED_SPACE = Pattern.compile("(?m)(?<=^|[-:, \\xA0])\\xA0");

    private final String name;
    private final Iterator<Event> events;
    private final Map<String, Anchor> anchors = new HashMap<>();

    private record Anchor(Object content, long size) {}

    /** The size of the values read so far, and the part of it that aliases stand for. */
    private long size;

    private long repeated;

    /** Shares equal strings, which are most of a file with many rules. */
    private final Map<String, String> strings = new HashMap<>();

    private YamlFile(String name, String text) {
        this.name = name;
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        events = new Yaml(options).parse(new StringReader(text)).iterator();
    }

    /**
     * Reads a file, or standard input. The line of a field's value is that of the field's name.
     *
     * @throws CtlException if it cannot be read, is not YAML, or repeats a key in one mapping
     */
    public static JsonFile read(Invocation call, String file) {
        boolean piped = file.equals(STANDARD_INPUT);
        String name = piped ? "standard input" : file;
        String text = piped ? standardInput(call.session()) : content(call, file);
        // JSON may be indented with tabs, and has none inside its strings.
        String yaml = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        // Text copied from a web page or a chat has no-break spaces and Markdown's fences.
        yaml = PASTED_SPACE.matcher(FENCE.matcher(yaml).replaceAll("")).replaceAll(" ");
        try {
            return new JsonFile(name, text, new YamlFile(name, yaml).document());
        } catch (YAMLException e) {
            throw invalid(name, text, e);
        }
    }

    private static String content(Invocation call, String file) {
        try {
            return UserFiles.read(UserFiles.expandHome(call, file));
        } catch (CtlException e) {
            throw e.is(Reason.MISSING_FILE) ? e.withHint("check the file name") : e;
        }
    }

    private static String standardInput(Session session) {
        if (session.interactive() || session.location().startsWith("line ")) {
            throw CtlException.usage(
                    "cannot read the file from standard input, which has the commands",
                    "give the name of a file");
        }
        try {
            StringWriter text = new StringWriter();
            BomText.reader(session.console().in()).transferTo(text);
            return text.toString();
        } catch (IOException e) {
            throw CtlException.usage(
                    "cannot read standard input: " + e.getMessage(), "give the name of a file");
        }
    }

    private Value document() {
        Value root = new Value(null, 1);
        while (events.hasNext()) {
            if (events.next() instanceof DocumentStartEvent start) {
                if (start.getTags() != null
                        && String.join("", start.getTags().values()).length() > TAG_CHARS_MAX) {
                    int line = start.getStartMark().getLine() + 1;
                    throw error(line, "a %TAG directive is too long", "remove it");
                }
                Value next = value(events.next(), 0);
                if (next.content() != null && root.content() != null) {
                    throw error(next.line(), "a second document follows '---'", "merge the two");
                }
                root = next.content() == null ? root : next;
            }
        }
        return root;
    }

    private Value value(Event event, int depth) {
        int line = event.getStartMark().getLine() + 1;
        if (depth > DEPTH_MAX) {
            throw error(line, "more than " + DEPTH_MAX + " levels of nesting", "correct the line");
        }
        String anchor = ((NodeEvent) event).getAnchor();
        if (event instanceof AliasEvent) {
            if (!anchors.containsKey(anchor)) {
                throw error(line, "unknown alias *" + anchor, "define &" + anchor + " above");
            }
            Anchor target = anchors.get(anchor);
            size += target.size();
            repeated += target.size();
            if (repeated > REPEATED_MAX) {
                throw error(
                        line,
                        "the aliases stand for more than 16 MiB of text",
                        "split the file, or nest fewer aliases");
            }
            return new Value(target.content(), line);
        }
        long before = size;
        size += VALUE_SIZE;
        Object content;
        if (event instanceof ScalarEvent scalar) {
            size += scalar.getValue().length();
            boolean absent = scalar.isPlain() && NULLS.contains(scalar.getValue());
            content = absent ? null : strings.computeIfAbsent(scalar.getValue(), text -> text);
        } else {
            content = event.is(Event.ID.MappingStart) ? fields(depth + 1) : items(depth + 1);
        }
        if (anchor != null) {
            anchors.put(anchor, new Anchor(content, size - before));
        }
        return new Value(content, line);
    }

    private List<Value> items(int depth) {
        List<Value> items = new ArrayList<>();
        for (Event next = events.next(); !next.is(Event.ID.SequenceEnd); next = events.next()) {
            items.add(value(next, depth));
        }
        return items;
    }

    private Map<Object, Object> fields(int depth) {
        Map<Object, Object> fields = new LinkedHashMap<>();
        Map<String, Integer> lines = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Event next = events.next(); !next.is(Event.ID.MappingEnd); next = events.next()) {
            Value key = value(next, depth);
            if (!(key.content() instanceof String field)) {
                throw error(key.line(), "expected a name before ':'", "correct the line");
            }
            Integer first = lines.put(field, key.line());
            if (first != null) {
                throw error(
                        key.line(),
                        "'" + field + "' appears twice, first in line " + first,
                        "remove one, or merge the two");
            }
            Object content = value(events.next(), depth).content();
            if (field.equals("<<") && content instanceof Map<?, ?> merged) {
                merged.forEach(fields::putIfAbsent);
            } else {
                fields.put(field, new Value(content, key.line()));
            }
        }
        return fields;
    }

    private CtlException error(int line, String message, String hint) {
        return CtlException.usage(name + ":" + line + ": " + message, hint);
    }

    private static CtlException invalid(String name, String text, YAMLException e) {
        int line = 1;
        String why = "the text contains a control character";
        String hint = "save the file as plain text in UTF-8";
        if (e instanceof MarkedYAMLException marked) {
            // A missing colon or closing quote is only noticed in a later line.
            boolean earlier =
                    marked.getContextMark() != null
                            && String.valueOf(marked.getContext())
                                    .matches(".*(simple key|quoted scalar|flow (seq|map).*)");
            line += (earlier ? marked.getContextMark() : marked.getProblemMark()).getLine();
            why = marked.getProblem();
            hint = "check the indentation, colons, brackets and quotes here and in the line above";
        } else {
            line +=
                    (int)
                            text.codePoints()
                                    .takeWhile(StreamReader::isPrintable)
                                    .filter(c -> c == '\n')
                                    .count();
        }
        String source = text.lines().skip(line - 1L).findFirst().orElse("");
        if (source.matches(" *\t.*")) {
            why = "the line is indented with a tab";
            hint = "indent with spaces";
        } else if (source.matches("([<=>])\\1{6}.*")) {
            why = "the line is a marker of a merge conflict";
            hint = "resolve the conflict";
        } else if (source.matches(" *([\\w.-]+ *=.*|\\[[\\w.-]+] *)")) {
            hint = "this looks like TOML; write 'name: value', and indent it below its section";
        }
        return CtlException.usage(name + ":" + line + ": invalid YAML: " + why, hint);
    }
}
