package org.pdtoolkit.ctl.command.kv;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Omitted;
import org.pdtoolkit.api.Unwrapped;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.command.kv.KvQuery.Content;
import org.pdtoolkit.ctl.keys.Keys;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.View;

/** Shows the result of {@code kv get}. Values are indented, so none can look like a key. */
record KvView(KvResult result, Content content) implements View {

    /** Returns a key on one line, in a form that {@code --format encode} parses. */
    static String keyText(Bytes key) {
        String text = StoredValue.utf8(key);
        boolean plain = text != null && SafeText.isPrintable(text) && !text.contains("\\");
        return plain ? text : Keys.escape(key.toArray());
    }

    @Override
    public String raw() {
        if (content == Content.COUNT) {
            return result.count() + "\n";
        }
        StringBuilder text = new StringBuilder();
        for (KvResult.Pair pair : result.pairs()) {
            text.append(keyText(pair.key()));
            if (content == Content.KEYS) {
                text.append('\n');
                continue;
            }
            StoredValue stored = StoredValue.decode(pair.key(), pair.value());
            String label = pair.value().isEmpty() ? "empty" : stored.label();
            text.append(label.equals(StoredValue.TEXT) ? "\n" : "  (" + label + ")\n");
            String value = stored.value() instanceof String s ? s : Json.pretty(stored.value());
            SafeText.lines(value)
                    .lines()
                    .forEach(line -> text.append("  ").append(line).append('\n'));
        }
        return text.toString();
    }

    public Object tree() {
        List<Row> rows =
                content == Content.COUNT ? null : result.pairs().stream().map(this::row).toList();
        return Json.tree(
                new Output(
                        result.revision(),
                        result.count(),
                        result.more(),
                        result.more() ? keyText(result.next()) : null,
                        rows));
    }

    private Row row(KvResult.Pair pair) {
        return new Row(
                keyText(pair.key()),
                pair.createRevision(),
                pair.modRevision(),
                pair.version(),
                pair.lease(),
                content == Content.VALUES ? Value.of(pair) : null);
    }

    @Override
    public Table table() {
        if (content == Content.COUNT) {
            return new Table(List.of("COUNT"), List.of(List.of(Long.toString(result.count()))));
        }
        List<String> headings = List.of("KEY", "MOD REVISION", "TYPE", "VALUE");
        List<List<String>> rows = new ArrayList<>();
        for (KvResult.Pair pair : result.pairs()) {
            List<String> row = new ArrayList<>();
            row.add(keyText(pair.key()));
            row.add(Long.toString(pair.modRevision()));
            if (content == Content.VALUES) {
                StoredValue stored = StoredValue.decode(pair.key(), pair.value());
                row.add(stored.label());
                row.add(stored.value() instanceof String s ? s : Json.compact(stored.value()));
            }
            rows.add(row);
        }
        return new Table(content == Content.VALUES ? headings : headings.subList(0, 2), rows);
    }

    record Output(
            @Doc("the revision at which all keys were read") long revision,
            @Doc("the number of matching keys, including those beyond the limit") long count,
            boolean more,
            @Doc("the value for --from, if more is true") @Nullable String nextKey,
            @Doc("absent with --count-only") @Nullable List<Row> kvs) {}

    private record Row(
            @Doc("with the escapes of --format encode, if it needs any") String key,
            long createRevision,
            long modRevision,
            long version,
            long lease,
            @Unwrapped @Nullable Value value) {}

    private record Value(
            @Doc("text, hex, or the type of one of PD's records, such as json or metapb.Store")
                    String type,
            @Doc("present if the value is not valid for its key") @Omitted String expectedType,
            @Doc(type = "string, number, boolean, object, array, null") Object value,
            @Doc("the stored bytes") String valueBase64) {
        static Value of(KvResult.Pair pair) {
            StoredValue stored = StoredValue.decode(pair.key(), pair.value());
            String bytes = Base64.getEncoder().encodeToString(pair.value().toArray());
            return new Value(stored.type(), stored.expected(), stored.value(), bytes);
        }
    }
}
