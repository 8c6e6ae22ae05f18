package org.pdtoolkit.units;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.events.AliasEvent;
import org.yaml.snakeyaml.events.DocumentStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;

/**
 * Reads one YAML or JSON document from SnakeYAML's events, and resolves aliases and merge keys
 * within limits. The library's own loaders lose the lines, and do not limit what aliases repeat. An
 * instance reads one text.
 */
public abstract class YamlReader {
    private static final int DEPTH_MAX = 32;

    /** What each value counts against the limit for aliases, besides its characters. */
    private static final int VALUE_SIZE = 16;

    /** The parser copies the prefix of a %TAG directive for each value that uses it. */
    private static final int TAG_CHARS_MAX = 256;

    /** Thrown for well-formed YAML that is refused. */
    public static final class Refusal extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public final int line;
        public final String hint;

        public Refusal(int line, String problem, String hint) {
            super(problem);
            this.line = line;
            this.hint = hint;
        }
    }

    private record Anchor(Object content, long size, int levels) {}

    private final int aliasMibMax;
    private final Map<String, Anchor> anchors = new HashMap<>();
    private Iterator<Event> events;

    /** The size of the values read so far, and the part of it that aliases stand for. */
    private long size;

    private long repeated;

    /** The greatest depth within the value that is being read. */
    private int deepest;

    protected YamlReader(int aliasMibMax) {
        this.aliasMibMax = aliasMibMax;
    }

    /** Returns the content of a scalar that is a value. */
    protected abstract Object scalar(ScalarEvent event);

    /** Returns a modifiable map of the fields, each with its name's line. Names may repeat. */
    protected abstract Map<Object, Object> mapping(List<Map.Entry<String, Located>> fields);

    /**
     * Returns the document, whose content is null if the text has only comments.
     *
     * @throws org.yaml.snakeyaml.error.YAMLException if the text is not YAML
     */
    public final Located read(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        // JSON may be indented with tabs, and has none inside its strings.
        String yaml = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        events = new Yaml(options).parse(new StringReader(yaml)).iterator();
        Located root = new Located(null, 1);
        while (events.hasNext()) {
            if (events.next() instanceof DocumentStartEvent start) {
                if (start.getTags() != null
                        && String.join("", start.getTags().values()).length() > TAG_CHARS_MAX) {
                    throw new Refusal(line(start), "a %TAG directive is too long", "remove it");
                }
                Located next = value(events.next(), 0);
                if (next.content() != null && root.content() != null) {
                    throw new Refusal(
                            next.line(), "a second document follows '---'", "merge the two");
                }
                root = next.content() == null ? root : next;
            }
        }
        return root;
    }

    private static int line(Event event) {
        return event.getStartMark().getLine() + 1;
    }

    private Located value(Event event, int depth) {
        String anchor = ((NodeEvent) event).getAnchor();
        if (event instanceof AliasEvent) {
            return alias(anchor, line(event), depth);
        }
        long sizeBefore = size;
        int deepestBefore = deepest;
        deepest = 0;
        reach(depth, line(event));
        size += VALUE_SIZE;
        Object content;
        if (event instanceof ScalarEvent scalar) {
            size += scalar.getValue().length();
            content = scalar(scalar);
        } else {
            content = event.is(Event.ID.MappingStart) ? fields(depth + 1) : items(depth + 1);
        }
        if (anchor != null) {
            anchors.put(anchor, new Anchor(content, size - sizeBefore, deepest - depth));
        }
        deepest = Math.max(deepest, deepestBefore);
        return new Located(content, line(event));
    }

    private Located alias(String name, int line, int depth) {
        Anchor target = anchors.get(name);
        if (target == null) {
            throw new Refusal(line, "unknown alias *" + name, "define &" + name + " above");
        }
        size += target.size();
        repeated += target.size();
        if (repeated > (long) aliasMibMax << 20) {
            throw new Refusal(
                    line,
                    "the aliases stand for more than " + aliasMibMax + " MiB of text",
                    "split the file, or nest fewer aliases");
        }
        reach(depth + target.levels(), line);
        return new Located(target.content(), line);
    }

    private void reach(int depth, int line) {
        if (depth > DEPTH_MAX) {
            throw new Refusal(
                    line, "more than " + DEPTH_MAX + " levels of nesting", "correct the line");
        }
        deepest = Math.max(deepest, depth);
    }

    private List<Located> items(int depth) {
        List<Located> items = new ArrayList<>();
        for (Event next = events.next(); !next.is(Event.ID.SequenceEnd); next = events.next()) {
            items.add(value(next, depth));
        }
        return items;
    }

    private Map<Object, Object> fields(int depth) {
        List<Map.Entry<String, Located>> own = new ArrayList<>();
        List<Object> merged = new ArrayList<>();
        for (Event next = events.next(); !next.is(Event.ID.MappingEnd); next = events.next()) {
            Located key = value(next, depth);
            Object name =
                    key.content() instanceof String || !(next instanceof ScalarEvent scalar)
                            ? key.content()
                            : scalar.getValue();
            if (!(name instanceof String field) || field.isEmpty() && key.content() == null) {
                throw new Refusal(key.line(), "expected a name before ':'", "correct the line");
            }
            Located value = new Located(value(events.next(), depth).content(), key.line());
            if (field.equals("<<")) {
                merged.addAll(value.content() instanceof List<?> all ? all : List.of(value));
            } else {
                own.add(Map.entry(field, value));
            }
        }
        Map<Object, Object> fields = mapping(own);
        for (Object item : merged) {
            Located other = (Located) item;
            if (!(other.content() instanceof Map<?, ?> more)) {
                throw new Refusal(
                        other.line(), "expected a mapping after '<<'", "correct the line");
            }
            more.forEach(fields::putIfAbsent);
        }
        return fields;
    }
}
