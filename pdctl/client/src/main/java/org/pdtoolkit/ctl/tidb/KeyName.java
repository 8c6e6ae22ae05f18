package org.pdtoolkit.ctl.tidb;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.keys.KeyLabel;
import org.pdtoolkit.ctl.keys.KeyValues;
import org.pdtoolkit.ctl.keys.Memcomparable;
import org.pdtoolkit.schedule.region.EncodedKey;

/**
 * The name of a table, partition, index or key, such as {@code shop.visits(p1) row 7}. This class
 * both prints and parses the notation. A printed name gives the same key again, or is refused.
 *
 * @param partition empty for none
 * @param part the text after the table and partition, such as {@code row 7}; empty for none
 */
public record KeyName(SqlName table, String partition, String part) {
    private static final String WORD =
            "(" + SqlName.QUOTED + "|(?:[\\p{L}\\p{Nd}_$\\x{fffd}]|\\\\u\\p{XDigit}{4})++)";
    private static final Pattern NAME =
            Pattern.compile(
                    WORD + "\\." + WORD + "(?:\\(" + WORD + "\\))?(?: +(.+))?", Pattern.DOTALL);
    private static final String BUILDING = " (being built)";
    private static final String VALUES = "(?: ?\\((.*)\\))?";
    private static final Pattern INDEX =
            Pattern.compile(
                    "(?:(?:global )?index )?"
                            + WORD
                            + "("
                            + Pattern.quote(BUILDING)
                            + ")?"
                            + VALUES,
                    Pattern.DOTALL);
    private static final Pattern INDEX_BY_ID =
            Pattern.compile("index (-?\\d{1,18})" + VALUES, Pattern.DOTALL);
    private static final Pattern ROW = Pattern.compile("row(?: ?\\((.+)\\)| (.+))", Pattern.DOTALL);
    private static final String ROW_ID = KeyLayout.ROW_ID.name() + "=";
    private static final String INEXACT = "...";
    private static final Bytes ROWS = Bytes.utf8("_r");
    private static final Bytes INDEXES = Bytes.utf8("_i");
    private static final int TABLE_BYTES = 1 + Long.BYTES;

    /** The bits of an index id that mark the temporary index of an ADD INDEX job. */
    private static final long TEMPORARY = 0x7fffL << 48;

    /**
     * Splits a name into its parts, or returns {@code null} if the text is not in this notation.
     */
    public static KeyName parse(String text) {
        Matcher parts = NAME.matcher(text.strip());
        if (!parts.matches()) {
            return null;
        }
        return new KeyName(
                new SqlName(SqlName.unquote(parts.group(1)), SqlName.unquote(parts.group(2))),
                SqlName.unquote(Objects.requireNonNullElse(parts.group(3), "")),
                Objects.requireNonNullElse(parts.group(4), ""));
    }

    /** Returns whether this names a table and nothing within it. */
    public boolean isWholeTable() {
        return partition.isEmpty() && part.isEmpty();
    }

    /** Returns whether the text has only words, so that it could also be a key of plain text. */
    public boolean couldBePlainText() {
        return partition.isEmpty() && !part.contains("(") && !part.matches("(?s)rows|row .*");
    }

    /** Returns whether a printed name has a collation's sort key in place of a value. */
    public static boolean hasSortKey(String name) {
        return name.contains("(" + SqlStrings.SORT_KEY) || name.contains("," + SqlStrings.SORT_KEY);
    }

    /** Returns the name of an encoded key of a table. */
    static String of(TableInfo info, Bytes key) {
        String label = info.label(TableKeys.idOf(key));
        byte[] raw = KeyLabel.decode(key.toArray());
        if (raw == null || raw.length < TABLE_BYTES) {
            return label + " " + INEXACT;
        }
        String part =
                part(info, ByteBuffer.wrap(raw).position(TABLE_BYTES))
                        + (Arrays.equals(Memcomparable.encode(raw), key.toArray()) ? "" : INEXACT);
        return part.isEmpty() ? label : label + " " + part;
    }

    private static String part(TableInfo info, ByteBuffer bytes) {
        ByteBuffer all = bytes.duplicate();
        int kind = bytes.remaining() >= 2 && bytes.get() == '_' ? bytes.get() : 0;
        if (kind == 'r') {
            return bytes.hasRemaining() ? "row " + row(info, bytes) : "rows";
        }
        if (kind == 'i' && !bytes.hasRemaining()) {
            return "indexes";
        }
        if (kind != 'i' || bytes.remaining() < Long.BYTES) {
            return all.hasRemaining() ? hex(all) : "";
        }
        long id = bytes.getLong() ^ Long.MIN_VALUE;
        for (TableInfo.Index index : info.indexes()) {
            if (id == index.id() || id == (index.id() | TEMPORARY)) {
                return index.label()
                        + (id == index.id() ? "" : BUILDING)
                        + values(bytes, layout(info).entry(index.id()));
            }
        }
        return "index " + id + values(bytes, List.of());
    }

    private static String row(TableInfo info, ByteBuffer bytes) {
        KeyLayout layout = layout(info);
        if (layout.clustered() || bytes.remaining() != Long.BYTES) {
            return values(bytes, layout.row());
        }
        return (hasSeparatePrimaryKey(info) ? ROW_ID : "")
                + (layout.row().isEmpty() ? KeyLayout.ROW_ID : layout.row().get(0)).read(bytes);
    }

    private static String values(ByteBuffer bytes, List<KeyColumn> columns) {
        List<String> values = new ArrayList<>();
        for (KeyColumn column : columns) {
            String value = bytes.hasRemaining() ? column.read(bytes) : null;
            if (value == null) {
                break;
            }
            values.add(value);
        }
        if (bytes.hasRemaining()) {
            values.add(columns.isEmpty() ? KeyValues.of(bytes) : hex(bytes));
        }
        return values.isEmpty() ? "" : "(" + String.join(",", values) + ")";
    }

    private static String hex(ByteBuffer bytes) {
        byte[] rest = new byte[bytes.remaining()];
        bytes.get(rest);
        return "#" + HexFormat.of().withUpperCase().formatHex(rest);
    }

    private static KeyLayout layout(TableInfo info) {
        return info.isDefined() ? info.layout() : KeyLayout.UNKNOWN;
    }

    /**
     * Returns whether the primary key is an index of its own, so that rows are not ordered by it.
     */
    private static boolean hasSeparatePrimaryKey(TableInfo info) {
        return info.indexes().stream().anyMatch(index -> index.name().equals("PRIMARY"));
    }

    /** Returns the encoded key with this name, or throws a {@link CtlException} with the reason. */
    public Bytes key(TableInfo info) {
        return EncodedKey.encode(TableKeys.prefix(physicalId(info)).concat(suffix(info)));
    }

    private Bytes suffix(TableInfo info) {
        if (part.endsWith(INEXACT)) {
            throw CtlException.usage(
                    "'" + part + "' is only the start of a key",
                    "use the key in hex, which -o json shows");
        }
        if (part.isEmpty() || part.startsWith("#")) {
            return encode(part, List.of());
        }
        if (part.equals("indexes")) {
            return INDEXES;
        }
        Matcher row = ROW.matcher(part);
        if (part.equals("rows") || row.matches()) {
            requireKeysOf(info, null);
            return part.equals("rows") ? ROWS : ROWS.concat(encodeRow(info, row));
        }
        Matcher byId = INDEX_BY_ID.matcher(part);
        if (byId.matches()) {
            return indexPrefix(Long.parseLong(byId.group(1)))
                    .concat(encode(byId.group(2), List.of()));
        }
        Matcher named = INDEX.matcher(part);
        if (!named.matches()) {
            throw CtlException.usage(
                    "invalid key '" + part + "': expected row VALUE, row (VALUES) or INDEX(VALUES)",
                    "for example: '" + info.label() + " row 7'");
        }
        TableInfo.Index index = index(info, named.group(1));
        requireKeysOf(info, index);
        return indexPrefix(index.id() | (named.group(2) == null ? 0 : TEMPORARY))
                .concat(encode(named.group(3), layout(info).entry(index.id())));
    }

    private static Bytes indexPrefix(long id) {
        return INDEXES.concat(Bytes.ofLong(id ^ Long.MIN_VALUE));
    }

    private static Bytes encodeRow(TableInfo info, Matcher row) {
        KeyLayout layout = layout(info);
        boolean bare = row.group(1) == null;
        String values = row.group(bare ? 2 : 1);
        if (hasSeparatePrimaryKey(info) && values.startsWith(ROW_ID)) {
            values = values.substring(ROW_ID.length());
        } else if (hasSeparatePrimaryKey(info) && !values.matches("(-?\\d+,)?#\\p{XDigit}+")) {
            throw CtlException.usage(
                    "the primary key of "
                            + info.label()
                            + " is not clustered, so it does not say where a row is",
                    "SELECT the row's _tidb_rowid and write 'row "
                            + ROW_ID
                            + "N'; PRIMARY("
                            + values
                            + ") names its index entry");
        }
        return encode(
                values,
                bare && layout.row().isEmpty() && !layout.clustered()
                        ? List.of(KeyLayout.ROW_ID)
                        : layout.row());
    }

    private static Bytes encode(String text, List<KeyColumn> columns) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        List<String> values = KeyValues.split(text == null ? "" : text);
        for (int i = 0; i < values.size(); i++) {
            String value = values.get(i);
            try {
                if (columns.isEmpty() || value.startsWith("#")) {
                    key.writeBytes(KeyValues.parse(value));
                } else {
                    KeyColumn.require(i < columns.size(), "too many values");
                    key.writeBytes(columns.get(i).encode(value));
                }
            } catch (IllegalArgumentException e) {
                throw new CtlException(
                        ExitCode.USAGE,
                        "invalid value " + value + ": " + e.getMessage(),
                        "the key's columns are "
                                + columns.stream()
                                        .map(KeyColumn::name)
                                        .collect(Collectors.joining(", ")),
                        e);
            }
        }
        return Bytes.wrap(key.toByteArray());
    }

    /** Returns the ranges of the table, partition, index or rows with this name. */
    public TableRanges ranges(TableInfo info) {
        TableInfo selected = info.only(physicalId(info));
        if (part.isEmpty()) {
            return new TableRanges(selected);
        }
        if (part.equals("rows")) {
            return new TableRanges(selected, selected.idsOf(null), TableKeys::rows);
        }
        Matcher named = INDEX.matcher(part);
        if (part.equals("indexes")
                || INDEX_BY_ID.matcher(part).matches()
                || !named.matches()
                || named.end(1) < part.length()) {
            throw CtlException.usage(
                    "'" + part + "' is a key; expected a table, a partition or an index",
                    "'pdctl region key' finds the region of a key");
        }
        TableInfo.Index index = index(info, named.group(1));
        if (index.global()) {
            requireKeysOf(info, index);
        }
        return new TableRanges(
                selected, selected.idsOf(index), id -> TableKeys.index(id, index.id()));
    }

    /**
     * Throws unless the named table or partition holds the keys of an index, or for null the rows.
     */
    private void requireKeysOf(TableInfo info, TableInfo.Index index) {
        if (info.idsOf(index).contains(physicalId(info))) {
            return;
        }
        throw partition.isEmpty()
                ? CtlException.usage(
                        info.label() + " is partitioned, and each partition has its own keys",
                        "name the partition, which EXPLAIN SELECT shows: "
                                + info.label(info.partitions().get(0).id())
                                + " "
                                + part)
                : CtlException.usage(
                        "a global index belongs to no partition",
                        "write " + info.label() + " " + part);
    }

    private long physicalId(TableInfo info) {
        return partition.isEmpty()
                ? info.id()
                : info.partitions().stream()
                        .filter(one -> one.name().equalsIgnoreCase(partition))
                        .map(TableInfo.Partition::id)
                        .reduce((first, second) -> {
                            throw CtlException.usage(
                                    "a DDL job is replacing the partition "
                                            + SqlName.quote(partition)
                                            + ", so its name is ambiguous",
                                    "use the id t" + first + " or t" + second);
                        })
                        .orElseThrow(() -> missing(info, "partition " + SqlName.quote(partition)));
    }

    private static TableInfo.Index index(TableInfo info, String typed) {
        return info.indexes().stream()
                .filter(one -> one.name().equalsIgnoreCase(SqlName.unquote(typed)))
                .findFirst()
                .orElseThrow(() -> missing(info, "index " + typed));
    }

    private static CtlException missing(TableInfo info, String what) {
        return CtlException.notFound(
                info.label() + " has no " + what,
                "'pdctl table t" + info.id() + "' lists its indexes and partitions");
    }
}
