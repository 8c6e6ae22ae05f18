package org.pdtoolkit.ctl.command.region;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.KeyArgument;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.cli.TableOption;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.keys.KeyText;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.keys.Memcomparable;
import org.pdtoolkit.ctl.tidb.TableRanges;
import org.pdtoolkit.schedule.heat.HeatRange;
import org.pdtoolkit.schedule.heat.HeatSample;
import org.pdtoolkit.schedule.region.EncodedKey;
import org.pdtoolkit.schedule.region.KeySpan;

/**
 * The key range that the flags of {@code hot map} select.
 *
 * @param format the notation of the keys in these flags
 * @param table {@code null}, or the table whose partitions may have other tables between them
 */
record HeatKeys(KeySpan span, String format, TableRanges table) {
    static final String PREFIX = "--prefix";
    static final String FROM = "--from";
    static final String TO = "--to";
    static final String FORMAT = "--format";

    /** A key of a redacted bundle in hex: its rank in ten decimal digits. */
    private static final Pattern RANK = Pattern.compile("00\\d{8}");

    /** Returns whether the samples of a bundle have ranks instead of keys. */
    static boolean areRedacted(List<HeatSample> samples) {
        return samples.stream().anyMatch(sample -> sample.ranges().size() > 1)
                && samples.stream()
                        .flatMap(sample -> sample.ranges().stream())
                        .map(HeatRange::start)
                        .allMatch(key -> key.isEmpty() || RANK.matcher(key.toHex()).matches());
    }

    /**
     * Returns the keys that match all flags.
     *
     * @param redacted whether to accept only ranks, because a real key would select unrelated rows
     */
    static HeatKeys parse(Invocation call, boolean redacted) {
        String format = call.option(FORMAT) == null ? "table" : call.option(FORMAT);
        if (redacted) {
            List.of(PREFIX, FROM, TO).forEach(flag -> requireRank(flag, call.option(flag)));
            format = "hex";
        }
        if (call.flag(PREFIX) && call.flag(TableOption.FLAG)) {
            throw CtlException.usage(
                    "--table cannot be combined with --prefix", "omit one of them");
        }
        TableRanges table = TableOption.read(call);
        KeySpan prefix =
                table == null ? withPrefix(key(call, call.option(PREFIX), format)) : table.hull();
        Bytes from = key(call, call.option(FROM), format);
        Bytes to = key(call, call.option(TO), format);
        boolean toFirst =
                !to.isEmpty() && (prefix.end().isEmpty() || to.compareTo(prefix.end()) < 0);
        KeySpan span =
                new KeySpan(
                        from.compareTo(prefix.start()) > 0 ? from : prefix.start(),
                        toFirst ? to : prefix.end());
        if (!span.contains(span.start())) {
            throw CtlException.usage(
                    "the key range is empty: --from must be before --to"
                            + (prefix.start().isEmpty()
                                    ? ""
                                    : ", and both must overlap "
                                            + (table == null ? PREFIX : TableOption.FLAG)),
                    "for example: pdctl hot map --from t45 --to t47");
        }
        return new HeatKeys(span, format, table);
    }

    private static void requireRank(String flag, String text) {
        if (text != null && (flag.equals(PREFIX) || !RANK.matcher(text).matches())) {
            throw CtlException.failed(
                    "cannot select "
                            + flag
                            + " '"
                            + text
                            + "': the keys in this bundle are redacted",
                    "use --from and --to with keys as the map shows them, such as 0000000012");
        }
    }

    private static Bytes key(Invocation call, String text, String format) {
        return Bytes.wrap(KeyArgument.parse(call, text == null ? "" : text, format));
    }

    private static KeySpan withPrefix(Bytes prefix) {
        byte[] decoded = Memcomparable.decode(prefix.toArray());
        if (decoded == null) {
            return new KeySpan(prefix, prefix.prefixEnd());
        }
        Bytes end = Bytes.wrap(decoded).prefixEnd();
        return new KeySpan(prefix, end.isEmpty() ? end : EncodedKey.encode(end));
    }

    /** Returns the change to the command line that selects a part of {@link #span}. */
    String narrowTo(KeySpan part) {
        if (format.equals("raw") && !(isAscii(part.start()) && isAscii(part.end()))) {
            return "replace the key flags with --format encode" + flags(part, "encode");
        }
        return "add" + flags(part, format);
    }

    private static boolean isAscii(Bytes key) {
        return IntStream.range(0, key.size()).allMatch(i -> key.at(i) >= ' ' && key.at(i) <= '~');
    }

    private static String flags(KeySpan keys, String format) {
        return flag(FROM, keys.start(), format) + flag(TO, keys.end(), format);
    }

    private static String flag(String name, Bytes key, String format) {
        String typed =
                switch (format) {
                    case "hex" -> HeatMap.hex(key);
                    case "raw" -> key.toUtf8();
                    case "encode" -> Keys.escape(key.toArray());
                    default -> KeyText.of(key.toArray());
                };
        String separator = typed.startsWith("-") ? "=" : " ";
        return key.isEmpty() ? "" : " " + name + separator + ShellCommands.quoted(typed);
    }
}
