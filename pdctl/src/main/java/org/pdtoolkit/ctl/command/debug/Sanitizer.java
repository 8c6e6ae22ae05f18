package org.pdtoolkit.ctl.command.debug;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.api.AuditApi;
import org.pdtoolkit.api.EtcdApi;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.units.Secrets;

/**
 * Removes secrets, and without {@code --no-redact} region keys, from the data of a bundle. Where
 * clients choose the content, as in a keyspace's configuration or an audited request, only known
 * fields are kept.
 *
 * <p>Not thread-safe.
 */
final class Sanitizer {
    private static final Pattern KEY_FIELD =
            Pattern.compile("(?i)((start|end|split)[-_]?keys?(.hex)?|keys|buckets)");

    /** Checksums and cursors, which look like hex keys. */
    private static final Pattern OPAQUE_FIELD = Pattern.compile("(.*_)?hash|next|predecessor");

    private static final Pattern METRIC_LABEL =
            Pattern.compile("(?<!\\w)(\\w++)=\"((?:[^\"\\\\]|\\\\.)*+)\"");

    /** The argument words in a goroutine dump, which are a copy of memory. */
    private static final Pattern GO_ARGUMENTS = Pattern.compile("\\((?:0x|\\{)[^()]*+\\)$");

    /** The entries of a keyspace's configuration that PD itself uses. */
    private static final Set<String> KEYSPACE_SETTINGS =
            Set.of(
                    "gc_management_type",
                    "meta_service_group_addrs",
                    "meta_service_group_id",
                    "region_bound_type",
                    "tso_keyspace_group_id",
                    "user_kind");

    /** The gRPC methods whose responses hold only ids, numbers and service names. */
    private static final Pattern PLAIN_RPC =
            Pattern.compile(
                    "/etcdserverpb.(Maintenance/(Status|Alarm)|Lease/LeaseTimeToLive)"
                            + "|/pdpb.PD/Get\\w*GCStates?");

    /** The etcd keys of temporary settings, store maintenance and automatic evictions. */
    private static final Pattern OWN_KEYS =
            Pattern.compile(
                    "/config/ttl/|/pd/\\d+/config_ttl|/pdctl/store-maintenance/"
                            + "|/pd/\\d+/scheduler_config/evict-(slow|stopping)-[a-z-]+");

    private enum Field {
        SECRET,
        KEY,
        OPAQUE,
        TEXT
    }

    private final UnaryOperator<String> keys;
    private final Map<String, Field> fields = new HashMap<>();

    /**
     * Creates a sanitizer.
     *
     * @param keys returns the replacement of a hex key; {@code null} to keep the keys
     */
    Sanitizer(UnaryOperator<String> keys) {
        this.keys = keys;
    }

    boolean redacts() {
        return keys != null;
    }

    /** Sanitizes free text, such as an error message. */
    String text(String text) {
        String safe = Secrets.hide(text);
        return redacts() ? KeyMentions.replace(safe, keys) : safe;
    }

    /** Sanitizes a key, which is hex or else, as for scatter-range-scheduler, the key itself. */
    private String key(String key) {
        if (!redacts()) {
            return key;
        }
        return keys.apply(
                KeyMentions.isHex(key)
                        ? key
                        : HexFormat.of().formatHex(key.getBytes(StandardCharsets.UTF_8)));
    }

    private Field field(String name) {
        return fields.computeIfAbsent(
                name,
                unseen -> {
                    if (Secrets.isSecretName(name)) {
                        return Field.SECRET;
                    }
                    if (KEY_FIELD.matcher(name).matches()) {
                        return Field.KEY;
                    }
                    return OPAQUE_FIELD.matcher(name).matches() ? Field.OPAQUE : Field.TEXT;
                });
    }

    boolean isKeyField(String name) {
        return field(name) == Field.KEY;
    }

    /** Returns whether a field, or one that encloses it, is named like a secret. */
    boolean isSecret(List<String> path) {
        for (String name : path) {
            if (field(name) == Field.SECRET) {
                return true;
            }
        }
        return false;
    }

    /** Sanitizes a string in a JSON document; see {@link JsonStrings.Policy}. */
    String value(List<String> path, String value) {
        if (value.isEmpty()) {
            return value;
        }
        if (isSecret(path)) {
            return Secrets.HIDDEN;
        }
        // The arguments of a scheduler may be keys, at positions that depend on its type.
        if (redacts() && (path.contains("args") || path.contains("args-payload"))) {
            return Secrets.HIDDEN;
        }
        String name = path.isEmpty() ? "" : path.getLast();
        return switch (field(name)) {
            case SECRET -> Secrets.HIDDEN;
            case KEY -> key(value);
            case OPAQUE -> Secrets.hide(value);
            case TEXT -> {
                if (name.equals("id") && path.contains("history") || isShortWord(value)) {
                    yield value;
                }
                yield text(Secrets.hideInValue(value));
            }
        };
    }

    /** Skips the patterns for the most frequent strings, such as the roles of peers. */
    private static boolean isShortWord(String value) {
        for (int i = 0; i < value.length(); i++) {
            if (i >= Long.SIZE / 4 || !Character.isLetterOrDigit(value.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    /** Like {@link #value}, for a document that describes keyspaces. */
    String keyspaceValue(List<String> path, String value) {
        int config = path.indexOf("config");
        boolean known =
                config < 0
                        || config == path.size() - 2
                                && KEYSPACE_SETTINGS.contains(path.get(config + 1));
        return known ? value(path, value) : Secrets.HIDDEN;
    }

    /** Copies the body of the response to an HTTP path. */
    void body(String path, InputStream body, OutputStream out) throws IOException {
        BufferedInputStream in = new BufferedInputStream(body);
        in.mark(1);
        int first = in.read();
        in.reset();
        if (first < 0 || "{[\"".indexOf(first) < 0) {
            lines(in, out, EtcdApi.METRICS.matches(path) ? this::metric : this::text);
        } else if (first == '[' && AuditApi.RECORDS.matches(path)) {
            Object records = Json.parse(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            List<?> safe = ((List<?>) records).stream().map(new AuditFilter(this)::record).toList();
            out.write(Json.pretty(safe).getBytes(StandardCharsets.UTF_8));
        } else if (path.startsWith(KeyspaceApi.KEYSPACES.path())) {
            JsonStrings.copy(in, out, this::keyspaceValue);
        } else if (first == '[' && RegionApi.HOLES.matches(path)) {
            JsonStrings.copy(in, out, (names, value) -> key(value));
        } else {
            JsonStrings.copy(in, out, this::value);
        }
    }

    /** Copies UTF-8 text line by line. */
    static void lines(InputStream in, OutputStream out, UnaryOperator<String> filter)
            throws IOException {
        BufferedReader lines =
                new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            out.write((filter.apply(line) + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private String metric(String line) {
        return METRIC_LABEL
                .matcher(line)
                .replaceAll(label -> {
                    String safe = value(List.of(label.group(1)), label.group(2));
                    return Matcher.quoteReplacement(label.group(1) + "=\"" + safe + '"');
                });
    }

    /** Sanitizes a line of a thread dump or a goroutine dump. */
    String stackLine(String line) {
        String indent = line.startsWith("\t") ? "\t" : "";
        String frame = GO_ARGUMENTS.matcher(line.substring(indent.length())).replaceFirst("(...)");
        return indent + SafeText.oneLine(text(frame));
    }

    /**
     * Returns the part of a gRPC response that may be saved; empty for an unknown method or key
     * range.
     */
    Optional<ProtoMessage> grpc(String path, ProtoMessage request, ProtoMessage response) {
        return switch (path) {
            case "/etcdserverpb.Cluster/MemberList" -> Optional.of(members(response));
            case "/etcdserverpb.KV/Range" -> range(request.text(1), response);
            default -> Optional.of(response).filter(any -> PLAIN_RPC.matcher(path).matches());
        };
    }

    private static ProtoMessage members(ProtoMessage response) {
        ProtoMessage safe = new ProtoMessage().with(1, response.message(1));
        for (ProtoMessage member : response.messages(2)) {
            ProtoMessage copy =
                    new ProtoMessage().with(1, member.number(1)).with(2, member.text(2));
            member.texts(3).forEach(url -> copy.with(3, Secrets.hide(url)));
            member.texts(4).forEach(url -> copy.with(4, Secrets.hide(url)));
            safe.with(2, copy.with(5, member.number(5)));
        }
        return safe;
    }

    /** Keeps PD's own records, and the start of TiDB's oldest transactions, which doctor checks. */
    private static Optional<ProtoMessage> range(String start, ProtoMessage response) {
        boolean own = OWN_KEYS.matcher(start).matches();
        ProtoMessage safe = new ProtoMessage().with(1, response.message(1));
        for (ProtoMessage pair : response.messages(2)) {
            if (own || pair.text(5).matches("[1-9]\\d{0,17}")) {
                safe.with(
                        2,
                        new ProtoMessage()
                                .with(1, pair.text(1))
                                .with(5, Secrets.hide(pair.text(5)))
                                .with(6, pair.number(6)));
            }
        }
        return Optional.of(safe).filter(any -> own || start.endsWith("/tidb/server/minstartts/"));
    }
}
