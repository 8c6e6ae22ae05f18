package org.pdtoolkit.ctl.command.kv;

import java.util.List;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.command.kv.KvQuery.Content;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.render.Console;

/** {@code kv get}: reads the keys that PD and its etcd clients have stored. */
public final class KvCommand {
    static final String SERIALIZABLE = "--serializable";
    static final String REVISION = "--rev";

    private static final String PREFIX = "--prefix";
    private static final String KEYS_ONLY = "--keys-only";
    private static final String COUNT_ONLY = "--count-only";
    private static final String VALUE_ONLY = "--value-only";
    private static final String LIMIT = "--limit";
    private static final String FROM = "--from";
    private static final String FORMAT = "--format";
    private static final List<String> FORMATS = List.of("raw", "hex", "encode");
    private static final String EXAMPLE = "pdctl kv get /pd/ --prefix --keys-only";
    private static final int DEFAULT_LIMIT = 1_000;
    private static final int LIMIT_MAX = 50_000;

    private KvCommand() {}

    public static CommandNode node() {
        return CommandNode.group("kv", "Reads the keys of PD's etcd store.").with(get());
    }

    private static CommandNode get() {
        return CommandNode.command(
                        "get", "Shows a stored key, or the keys with a prefix.", KvCommand::run)
                .needsCluster()
                .schema(KvView.Output.class)
                .argument("KEY", "the key, or the prefix", List.of("/pd/", "/tidb/", "/topology/"))
                .flag(PREFIX, "show all keys that start with KEY; '' matches every key")
                .flag(KEYS_ONLY, "omit the values")
                .flag(COUNT_ONLY, "print only the number of keys")
                .flag(VALUE_ONLY, "print the stored bytes; with --prefix, a newline follows each")
                .option(LIMIT, "N", "maximum number of keys, default 1000, at most 50000")
                .option(FROM, "KEY", "with --prefix, skip the keys before this one", List.of("/"))
                .option(REVISION, "N", "read at an earlier revision", List.of("1"))
                .flag(SERIALIZABLE, "read one member's copy: needs no quorum, but may be stale")
                .option(FORMAT, "FORMAT", "key format: raw (default), hex or encode", FORMATS)
                .about(
                        "Decodes PD's own records, and shows other values as text or hex. Reads"
                                + " up to 8 MiB at one revision, then says how to continue. Exits"
                                + " with 3 if no key matches. etcd's permissions apply; with"
                                + " roles, it needs store or admin.")
                .example(EXAMPLE, "pdctl kv get /pd/cluster_id");
    }

    private static void run(Invocation call) {
        KvQuery query = query(call);
        KvResult result = new KvReader(call.client().connection(), query).read();
        if (query.serializable()) {
            call.note("read at one member's revision " + result.revision() + ", which may be old");
        }
        if (result.pairs().isEmpty() && query.content() != Content.COUNT) {
            throw notFound(call, query);
        }
        if (call.flag(VALUE_ONLY)) {
            printValues(call.session().console(), result, query.prefix());
        } else {
            call.show(new KvView(result, query.content()));
        }
        if (result.more()) {
            call.note(continuation(call, result));
        }
    }

    private static KvQuery query(Invocation call) {
        List<String> exclusive =
                List.of(KEYS_ONLY, COUNT_ONLY, VALUE_ONLY).stream().filter(call::flag).toList();
        if (exclusive.size() > 1) {
            throw usage(String.join(" and ", exclusive) + " cannot be combined");
        }
        if (call.flag(VALUE_ONLY)
                && (call.option("--output") != null
                        || call.flag(GlobalOptions.COLUMNS)
                        || call.settings().jq() != null)) {
            throw usage(VALUE_ONLY + " prints the stored bytes, so it takes neither -o nor --jq");
        }
        boolean prefix = call.flag(PREFIX);
        Bytes key = key(call, call.argument(0));
        if (key.isEmpty() && !prefix) {
            throw usage("the key is empty; add " + PREFIX + " to read every key");
        }
        Bytes from = call.option(FROM) == null ? key : key(call, call.option(FROM));
        if (call.option(FROM) != null && !(prefix && from.startsWith(key))) {
            throw usage(FROM + " needs " + PREFIX + " and a key that starts with the prefix");
        }
        Content content = call.flag(KEYS_ONLY) ? Content.KEYS : Content.VALUES;
        return new KvQuery(
                from,
                prefix ? KvQuery.prefixEnd(key) : Bytes.EMPTY,
                call.flag(COUNT_ONLY) ? Content.COUNT : content,
                (int) number(call, LIMIT, DEFAULT_LIMIT, LIMIT_MAX),
                number(call, REVISION, 0, Long.MAX_VALUE),
                call.flag(SERIALIZABLE));
    }

    private static String format(Invocation call) {
        String format = call.option(FORMAT) == null ? "raw" : call.option(FORMAT);
        if (!FORMATS.contains(format)) {
            throw usage("invalid " + FORMAT + " '" + format + "': expected raw, hex or encode");
        }
        return format;
    }

    private static Bytes key(Invocation call, String text) {
        String format = format(call);
        try {
            return Bytes.wrap(Keys.parse(text, format));
        } catch (CtlException e) {
            throw e.withHint("omit " + FORMAT + " to give the key as plain text");
        }
    }

    private static long number(Invocation call, String flag, long byDefault, long max) {
        String text = call.option(flag);
        if (text == null) {
            return byDefault;
        }
        long value = text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
        if (value < 1 || value > max) {
            String range = max == Long.MAX_VALUE ? "a positive number" : "1 to " + max;
            throw usage("invalid " + flag + " '" + text + "': expected " + range);
        }
        return value;
    }

    private static CtlException usage(String message) {
        return CtlException.usage(message, "for example: " + EXAMPLE);
    }

    private static CtlException notFound(Invocation call, KvQuery query) {
        String key = "'" + KvView.keyText(key(call, call.argument(0))) + "'";
        String message =
                query.prefix() ? "no key starts with " + key : "key " + key + " does not exist";
        return CtlException.notFound(
                message
                        + (call.option(FROM) == null ? "" : " from " + call.option(FROM))
                        + (query.revision() == 0 ? "" : " at revision " + query.revision()),
                query.prefix()
                        ? "list every key with: pdctl kv get '' --prefix --keys-only"
                        : "add " + PREFIX + " to read the keys that start with it");
    }

    private static void printValues(Console console, KvResult result, boolean separate) {
        for (KvResult.Pair pair : result.pairs()) {
            if (console.tty().out()) {
                String text = StoredValue.plain(pair.value()).value().toString();
                console.data(text.endsWith("\n") ? text : text + "\n");
            } else {
                console.write(pair.value().toArray());
                console.data(separate ? "\n" : "");
            }
        }
    }

    /** Describes a truncated result, with the flags that read the rest at the same revision. */
    private static String continuation(Invocation call, KvResult result) {
        String format = format(call);
        String next = KvView.keyText(result.next());
        String from = format.equals("hex") ? result.next().toHex() : next;
        boolean reformat = format.equals("raw") && next.contains("\\");
        return "showing %s of %s keys; for the next ones, repeat the command with\n  %s"
                .formatted(
                        result.pairs().size(),
                        result.count(),
                        (REVISION + " " + result.revision())
                                + (reformat ? " " + FORMAT + " encode" : "")
                                + (" " + FROM + "=" + ShellCommands.quoted(from)));
    }
}
