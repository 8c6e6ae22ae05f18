package org.pdtoolkit.ctl.command.region;

import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Node;
import org.pdtoolkit.ctl.keys.KeyText;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.render.View;

/** {@code key KEY}: the forms of a key, without asking anybody. */
public final class KeyCommand {
    private KeyCommand() {}

    public static Node node() {
        return Node.command("key", "Shows a key in all its forms.", KeyCommand::run)
                .argument("KEY", "in hex, or as text, with backslashes or as a table's key")
                .option("--format", "FORMAT", "how it is typed, if not as it looks", Keys.FORMATS)
                .about(
                        "A table's key is t45 for the table, t45_r7 for row 7, t45_i2('a',5) for"
                                + " an entry of index 2; x3/ in front names the keyspace.")
                .example("pdctl key t45_r7", "pdctl key 7480000000000000FF2D00000000000000F8");
    }

    private static void run(Invocation call) {
        String text = call.argument(0);
        String format = call.option("--format");
        boolean hex = text.length() % 2 == 0 && text.matches("[0-9a-fA-F]+");
        byte[] key = Keys.parse(text, format == null && !hex ? "table" : format);
        call.show(new Forms(key));
    }

    private record Forms(byte[] key) implements View {
        @Override
        public Map<String, Object> tree() {
            Map<String, Object> forms = new LinkedHashMap<>();
            forms.put("hex", HexFormat.of().withUpperCase().formatHex(key));
            forms.put("encode", Keys.escape(key));
            forms.put("table", KeyText.of(key));
            return forms;
        }

        @Override
        public String raw() {
            StringBuilder text = new StringBuilder();
            tree().forEach(
                            (name, form) ->
                                    text.append(name)
                                            .append(": ")
                                            .append(" ".repeat("encode".length() - name.length()))
                                            .append(form)
                                            .append('\n'));
            return text.toString();
        }
    }
}
