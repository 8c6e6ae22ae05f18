package org.pdtoolkit.ctl.cli;

import java.io.IOException;
import java.io.StringWriter;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Reason;
import org.pdtoolkit.units.BomText;
import org.pdtoolkit.units.Located;
import org.pdtoolkit.units.YamlReader;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.reader.StreamReader;

/**
 * Reads a YAML or JSON file written by the user. Every scalar but null stays a string, and the
 * caller converts it to the type that it expects. YAML's own typing would turn the key 74e5 into a
 * number, and the zone "no" into false.
 */
public final class YamlFile extends YamlReader {
    /** The file name that stands for standard input. */
    public static final String STANDARD_INPUT = "-";

    private static final Set<String> NULLS = Set.of("", "~", "null", "Null", "NULL");

    private static final Pattern FENCE = Pattern.compile("(?m)^```\\w*$");
    private static final Pattern PASTED_SPACE = Pattern.compile("(?m)(?<=^|[-:, \\xA0])\\xA0");

    /** Shares equal strings, which are most of a file with many rules. */
    private final Map<String, String> strings = new HashMap<>();

    private YamlFile() {
        super(16);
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
        // Text copied from a web page or a chat has no-break spaces and Markdown's fences.
        String yaml = text.contains("```") ? FENCE.matcher(text).replaceAll("") : text;
        yaml = yaml.indexOf(0xA0) >= 0 ? PASTED_SPACE.matcher(yaml).replaceAll(" ") : yaml;
        try {
            return new JsonFile(name, text, new YamlFile().read(yaml));
        } catch (Refusal e) {
            throw CtlException.usage(name + ":" + e.line + ": " + e.getMessage(), e.hint);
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

    /** Throws if standard input supplies the commands of the session. */
    public static void requireFreeInput(Session session) {
        if (session.interactive() || session.location().startsWith("line ")) {
            throw CtlException.usage(
                    "cannot read the file from standard input, which has the commands",
                    "give the name of a file");
        }
    }

    private static String standardInput(Session session) {
        requireFreeInput(session);
        try {
            StringWriter text = new StringWriter();
            BomText.reader(session.console().in()).transferTo(text);
            return text.toString();
        } catch (IOException e) {
            throw CtlException.usage(
                    "cannot read standard input: " + e.getMessage(), "give the name of a file");
        }
    }

    @Override
    protected Object scalar(ScalarEvent event) {
        boolean absent = event.isPlain() && NULLS.contains(event.getValue());
        return absent ? null : strings.computeIfAbsent(event.getValue(), text -> text);
    }

    @Override
    protected Map<Object, Object> mapping(List<Map.Entry<String, Located>> fields) {
        Map<Object, Object> mapping = new LinkedHashMap<>();
        Map<String, Integer> lines = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Map.Entry<String, Located> field : fields) {
            Integer first = lines.put(field.getKey(), field.getValue().line());
            if (first != null) {
                throw new Refusal(
                        field.getValue().line(),
                        "'" + field.getKey() + "' appears twice, first in line " + first,
                        "remove one, or merge the two");
            }
            mapping.put(field.getKey(), field.getValue());
        }
        return mapping;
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
