package org.pdtoolkit.ctl.cli;

import java.util.regex.Pattern;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.keys.KeyText;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.tidb.KeyName;
import org.pdtoolkit.ctl.tidb.TableInfo;

/** Parses a key on the command line, which may be a name such as {@code shop.orders row 7}. */
public final class KeyArgument {
    /** Labels that pdctl prints, but that do not determine a key in table notation. */
    private static final Pattern LABEL =
            Pattern.compile(
                    "\\((start|end)\\)|meta [A-Za-z].*|(6D|7480)[0-9A-F]{14,}.*"
                            + "|t\\d+( \\(dropped\\)|_[ri]-?\\d*(\\(.*)?)"
                            + "|(t\\d|`|[\\p{L}\\d_$]+\\.).*(~|\\.\\.\\.|\\x{2026}).*",
                    Pattern.DOTALL);

    private static final String AS_BYTES = "for these characters as bytes, pass --format raw";

    private KeyArgument() {}

    /**
     * Like {@link Keys#parse}. The format {@code table} also takes names, and so does the default
     * format.
     */
    public static byte[] parse(Invocation call, String text, String format) {
        if (format != null && !format.equals("table")) {
            return Keys.parse(text, format);
        }
        if (KeyText.isTableKey(text)) {
            return Keys.parse(text, "table");
        }
        KeyName name = KeyName.parse(text);
        if (name == null && format != null && LABEL.matcher(text).matches() && usesTidb(call)) {
            throw CtlException.usage(
                    "'" + text + "' is not a complete key in table notation",
                    "pass the key that -o json shows, with --format hex; " + AS_BYTES);
        }
        if (name == null || (name.couldBePlainText() && !usesTidb(call))) {
            return Keys.parse(text, format);
        }
        TableOption.requireKeys(call);
        TableInfo table;
        try {
            table = TableOption.find(call.tidb().schema(), name.table());
        } catch (CtlException e) {
            throw name.couldBePlainText() ? e.withHint(e.hint() + " (" + AS_BYTES + ")") : e;
        }
        return name.key(table).toArray();
    }

    /** Returns whether the cluster has tables. In any other cluster, {@code a.b} is a plain key. */
    private static boolean usesTidb(Invocation call) {
        return call.tidb().isExpected()
                || call.tidb().schemaIfAny(call.isQuick(), note -> {}) != null;
    }
}
