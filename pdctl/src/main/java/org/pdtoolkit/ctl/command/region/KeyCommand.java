package org.pdtoolkit.ctl.command.region;

import org.pdtoolkit.ctl.render.RecordView;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Named;
import java.util.HexFormat;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Named;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.KeyArgument;
import org.pdtoolkit.ctl.keys.KeyText;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.render.RecordView;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.tidb.KeyName;

/** {@code key KEY}: converts a key between formats, and names its table on a terminal. */
public final class KeyCommand {
    private KeyCommand() {}

    public static CommandNode node() {
        return CommandNode.command(
                        "key",
                        "Converts a key to hex, escaped and table notation.",
                        KeyCommand::run)
                .readsBundle()
                .schema(Forms.class)
                .argument("KEY", "a key in hex, raw, escaped or table notation, or its name")
                .option(
                        "--format",
                        "FORMAT",
                        "the format of KEY; detected by default",
                        Keys.FORMATS)
                .about(
                        "In table notation, t45 is table 45, t45_r7 is its row 7, and"
                                + " t45_i2('a',5) is an entry of its index 2. The prefix x3/"
                                + " selects keyspace 3. On a terminal or with --names, pdctl also"
                                + " asks TiDB for the names of the table and the index.")
                .example("pdctl key t45_r7", "pdctl key 7480000000000000FF2D00000000000000F8");
    }

    private static void run(Invocation call) {
        String text = call.argument(0);
        String format = call.option("--format");
        boolean hex = text.length() % 2 == 0 && text.matches("(0x)?[0-9a-fA-F]+");
        String notation = format == null && !hex ? "table" : format;
        KeyName typed = KeyName.parse(text);
        // Scripts convert plain keys such as a.b without any cluster.
        boolean plain = typed != null && typed.couldBePlainText() && !call.names().isOn();
        byte[] key = plain ? Keys.parse(text, notation) : KeyArgument.parse(call, text, notation);
        String name = call.names().nameOf(Bytes.wrap(key));
        call.show(
                new Forms(
                        HexFormat.of().withUpperCase().formatHex(key),
                        Keys.escape(key),
                        KeyText.of(key),
                        name));
        if (plain && "table".equals(notation)) {
            call.note("'" + text + "' was read as plain bytes; for the table, pass --names");
        }
        if (KeyName.hasSortKey(name)) {
            call.note(
                    "the column's collation stores a sort key, from which the text"
                            + " cannot be restored");
        }
    }

    private record Forms(
            String hex,
            @Doc("backslash-escaped, as in TiKV's logs") String encode,
            @Doc("t45_r7 for row 7 of table 45; same as encode for other keys") @Named("table")
                    String notation,
            @Doc("with --names: shop.orders row 7, if TiDB knows the table") @Omitted String name)
            implements RecordView {
        @Override
        public String raw() {
            return "hex:    %s\nencode: %s\ntable:  %s\n".formatted(hex, encode, notation)
                    + (name.isEmpty() ? "" : "name:   " + SafeText.oneLine(name) + "\n");
        }
    }
}
