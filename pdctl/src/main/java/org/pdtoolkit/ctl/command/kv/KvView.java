package org.pdtoolkit.ctl.command.kv;

import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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

    @Override
    public Object tree() {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("revision", result.revision());
        tree.put("count", result.count());
        tree.put("more", result.more());
        if (result.more()) {
            tree.put("next_key", keyText(result.next()));
        }
        if (content != Content.COUNT) {
            tree.put("kvs", result.pairs().stream().map(this::tree).toList());
        }
        return tree;
    }

    private Map<String, Object> tree(KvResult.Pair pair) {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("key", keyText(pair.key()));
        tree.put("create_revision", pair.createRevision());
        tree.put("mod_revision", pair.modRevision());
        tree.put("version", pair.version());
        tree.put("lease", pair.lease());
        if (content == Content.VALUES) {
            StoredValue stored = StoredValue.decode(pair.key(), pair.value());
            tree.put("type", stored.type());
            if (!stored.expected().isEmpty()) {
                tree.put("expected_type", stored.expected());
            }
            tree.put("value", stored.value());
            tree.put("value_base64", Base64.getEncoder().encodeToString(pair.value().toArray()));
        }
        return tree;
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
}
