package org.pdtoolkit.cluster.record;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.record.ConfigTable.Row;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.wire.JsonTree;

/** Creates the rows of {@link ConfigTable} and collects them in declaration order. */
final class RowList {
    private final List<Row<?>> rows = new ArrayList<>();

    /** Adds a setting that scheduling reads. The path and the default come from {@link Setting}. */
    @SuppressWarnings("unchecked") // ConfigDocumentTest checks that the default is of type T.
    <T> Row<T> add(Setting setting, SettingType<T> type, ValueRange range, String help) {
        return add(setting.path(), type, range, (T) setting.defaultValue(), help);
    }

    /**
     * Adds a setting.
     *
     * @param byDefault the default value; null for a list or map that PD shows as null while it is
     *     unset
     */
    <T> Row<T> add(String path, SettingType<T> type, ValueRange range, T byDefault, String help) {
        // Encode and re-parse the default, so that its numbers have the same Java types as numbers
        // parsed from storage.
        Object json =
                byDefault == null
                        ? null
                        : JsonTree.parse(JsonTree.encode(type.toJson().apply(byDefault)));
        Row<T> row = new Row<>(path, type, range, json, help);
        rows.add(row);
        return row;
    }

    Stream<Row<?>> stream() {
        return rows.stream();
    }
}
