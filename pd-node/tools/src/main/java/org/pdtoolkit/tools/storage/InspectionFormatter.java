package org.pdtoolkit.tools.storage;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.member.group.HistoryFormat;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.tools.storage.Inspection.MemberRole;
import org.pdtoolkit.units.ByteSize;

/** Formats an {@link Inspection} as a text table or as JSON. */
final class InspectionFormatter {
    private static final int LABEL_WIDTH = 16;

    private final Inspection result;

    InspectionFormatter(Inspection seen) {
        this.result = seen;
    }

    String table() {
        StringBuilder text = new StringBuilder();
        row(text, "directory", result.source().path().toString());
        String version =
                result.source().version().isPresent()
                        ? "format version " + result.source().version().getAsInt()
                        : "no FORMAT file";
        row(
                text,
                "backend",
                result.source().backend()
                        + ", "
                        + version
                        + (result.source().encryption().isOn() ? ", encrypted" : ""));
        if (result.identity().isPresent()) {
            row(text, "cluster", id(result.identity().get().clusterId()));
            String name = result.name().isEmpty() ? "" : ", name " + result.name();
            row(text, "member", id(result.identity().get().memberId()) + name);
            row(text, "history", HistoryFormat.describe(result.history()));
            if (result.removed()) {
                row(text, "removed", "yes: this member no longer serves");
            }
        } else {
            row(text, "member", "none: the storage is not initialized");
        }
        logRows(text);
        row(
                text,
                "applied",
                "index %d, term %d",
                result.applied().index(),
                result.applied().term());
        row(
                text,
                "snapshot",
                result.content()
                        .snapshot()
                        .map(s ->
                                String.format(
                                        Locale.ROOT,
                                        "index %d, term %d, %s",
                                        s.index(),
                                        s.term(),
                                        ByteSize.formatRounded(s.bytes())))
                        .orElse("none"));
        row(
                text,
                "size on disk",
                "%s total; key-value store %s (%s live data)",
                ByteSize.formatRounded(result.bytes().directory()),
                ByteSize.formatRounded(result.bytes().stateTotal()),
                ByteSize.formatRounded(result.bytes().stateLive()));
        Inspection.Regions regions = result.content().regions();
        row(
                text,
                "regions",
                "%,d, metadata %s",
                regions.count(),
                ByteSize.formatRounded(regions.bytes()));
        result.content().notes().forEach(note -> row(text, "decode error", note));
        spaces(text);
        members(text);
        return text.toString();
    }

    private void logRows(StringBuilder text) {
        Inspection.Log log = result.log();
        row(
                text,
                "hard state",
                "term %s, vote %s, commit %d",
                Long.toUnsignedString(log.hard().term()),
                log.hard().vote() == 0 ? "none" : id(log.hard().vote()),
                log.hard().commit());
        row(
                text,
                "log",
                log.entries() == 0
                        ? "no entries, next index " + log.firstIndex()
                        : String.format(
                                Locale.ROOT,
                                "entries %d to %d (%d), terms %d to %d",
                                log.firstIndex(),
                                log.lastIndex(),
                                log.entries(),
                                log.firstTerm(),
                                log.lastTerm()));
        row(text, "log base", "index %d, term %d", log.baseIndex(), log.baseTerm());
    }

    private void spaces(StringBuilder text) {
        text.append(
                String.format(
                        Locale.ROOT,
                        "%n%-10s %12s %14s %14s%n",
                        "SPACE",
                        "PAIRS",
                        "KEY BYTES",
                        "VALUE BYTES"));
        for (Map.Entry<Space, SpaceStats> entry : result.content().spaces().entrySet()) {
            SpaceStats tally = entry.getValue();
            if (entry.getKey() == Space.REGIONS && tally.pairs() == 0) {
                continue; // region metadata is stored separately and shown above
            }
            text.append(
                    String.format(
                            Locale.ROOT,
                            "%-10s %12d %14d %14d%n",
                            name(entry.getKey()),
                            tally.pairs(),
                            tally.keyBytes(),
                            tally.valueBytes()));
        }
    }

    private void members(StringBuilder text) {
        if (result.members().isEmpty()) {
            return;
        }
        String format = "%-12s %-10s %-40s %s%n";
        text.append(String.format(Locale.ROOT, "%n" + format, "NAME", "ROLE", "ID", "PEER URLS"));
        for (MemberRole part : result.members()) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            format,
                            part.member().name().isEmpty() ? "-" : part.member().name(),
                            part.role(),
                            id(part.member().id()),
                            String.join(",", part.member().peerUrls())));
        }
    }

    private static void row(StringBuilder text, String label, String format, Object... values) {
        row(text, label, String.format(Locale.ROOT, format, values));
    }

    private static void row(StringBuilder text, String label, String value) {
        text.append(label).append(" ".repeat(LABEL_WIDTH - label.length())).append(value);
        text.append(System.lineSeparator());
    }

    /** Formats an id in decimal, as PD's tools do, and in hex, as etcd's do. */
    private static String id(long id) {
        return Long.toUnsignedString(id) + " (" + Long.toHexString(id) + ")";
    }

    private static String name(Space space) {
        return space.name().toLowerCase(Locale.ROOT);
    }

    String json() throws IOException {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = new JsonFactory().createGenerator(text)) {
            json.setPrettyPrinter(new DefaultPrettyPrinter());
            json.writeStartObject();
            json.writeStringField("directory", result.source().path().toString());
            json.writeStringField("backend", result.source().backend());
            json.writeBooleanField("encrypted", result.source().encryption().isOn());
            if (result.source().version().isPresent()) {
                json.writeNumberField("format_version", result.source().version().getAsInt());
            } else {
                json.writeNullField("format_version");
            }
            identity(json);
            log(json);
            json.writeObjectFieldStart("applied");
            json.writeNumberField("index", result.applied().index());
            json.writeNumberField("term", result.applied().term());
            json.writeEndObject();
            membersOf(json);
            content(json);
            json.writeEndObject();
        }
        return text + "\n";
    }

    private void identity(JsonGenerator json) throws IOException {
        if (result.identity().isEmpty()) {
            json.writeNullField("identity");
            return;
        }
        json.writeObjectFieldStart("identity");
        id(json, "cluster_id", result.identity().get().clusterId());
        id(json, "member_id", result.identity().get().memberId());
        json.writeStringField("name", result.name());
        json.writeObjectFieldStart("history");
        for (Map.Entry<String, String> field : HistoryFormat.fields(result.history())) {
            json.writeStringField(field.getKey(), field.getValue());
        }
        json.writeEndObject();
        json.writeBooleanField("removed", result.removed());
        json.writeEndObject();
    }

    private void log(JsonGenerator json) throws IOException {
        Inspection.Log log = result.log();
        json.writeObjectFieldStart("hard_state");
        json.writeNumberField("term", log.hard().term());
        id(json, "vote", log.hard().vote());
        json.writeNumberField("commit", log.hard().commit());
        json.writeEndObject();
        json.writeObjectFieldStart("log");
        json.writeNumberField("entries", log.entries());
        json.writeNumberField("base_index", log.baseIndex());
        json.writeNumberField("base_term", log.baseTerm());
        json.writeNumberField("first_index", log.firstIndex());
        json.writeNumberField("last_index", log.lastIndex());
        json.writeNumberField("first_term", log.firstTerm());
        json.writeNumberField("last_term", log.lastTerm());
        json.writeEndObject();
    }

    private void membersOf(JsonGenerator json) throws IOException {
        json.writeArrayFieldStart("members");
        for (MemberRole part : result.members()) {
            json.writeStartObject();
            id(json, "member_id", part.member().id());
            json.writeStringField("name", part.member().name());
            json.writeStringField("role", part.role());
            list(json, "peer_urls", part.member().peerUrls());
            list(json, "client_urls", part.member().clientUrls());
            json.writeEndObject();
        }
        json.writeEndArray();
    }

    private void content(JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("spaces");
        for (Map.Entry<Space, SpaceStats> entry : result.content().spaces().entrySet()) {
            json.writeObjectFieldStart(name(entry.getKey()));
            json.writeNumberField("pairs", entry.getValue().pairs());
            json.writeNumberField("key_bytes", entry.getValue().keyBytes());
            json.writeNumberField("value_bytes", entry.getValue().valueBytes());
            json.writeEndObject();
        }
        json.writeEndObject();
        json.writeObjectFieldStart("regions");
        json.writeNumberField("count", result.content().regions().count());
        json.writeNumberField("value_bytes", result.content().regions().bytes());
        json.writeEndObject();
        if (result.content().snapshot().isPresent()) {
            json.writeObjectFieldStart("snapshot");
            json.writeNumberField("index", result.content().snapshot().get().index());
            json.writeNumberField("term", result.content().snapshot().get().term());
            json.writeNumberField("bytes", result.content().snapshot().get().bytes());
            json.writeEndObject();
        } else {
            json.writeNullField("snapshot");
        }
        json.writeObjectFieldStart("sizes");
        json.writeNumberField("directory_bytes", result.bytes().directory());
        json.writeNumberField("state_bytes", result.bytes().stateTotal());
        json.writeNumberField("state_live_bytes", result.bytes().stateLive());
        json.writeEndObject();
        list(json, "not_understood", result.content().notes());
    }

    /**
     * Writes an id in decimal, as in PD's JSON, and also in hex for parsers without 64-bit
     * integers.
     */
    private static void id(JsonGenerator json, String name, long id) throws IOException {
        json.writeFieldName(name);
        json.writeNumber(new BigInteger(Long.toUnsignedString(id)));
        json.writeStringField(name + "_hex", Long.toHexString(id));
    }

    private static void list(JsonGenerator json, String name, List<String> texts)
            throws IOException {
        json.writeArrayFieldStart(name);
        for (String text : texts) {
            json.writeString(text);
        }
        json.writeEndArray();
    }
}
