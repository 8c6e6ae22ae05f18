package org.pdtoolkit.ctl.model;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;
import org.pdtoolkit.ctl.text.Times;

/**
 * The settings that have a temporary value, as BR and Lightning set them with {@code ttlSecond}.
 * Such a value overrides the stored one, which is all that the {@code config} endpoints show, and
 * blocks a permanent change.
 *
 * @param entries the unexpired values, sorted by name
 * @param failure why the values could not be read, or {@code null}. Callers must report it: the
 *     empty list then proves nothing
 */
public record TemporarySettings(List<Entry> entries, CtlException failure) {
    private static final String WHAT = "get the temporary settings";

    private static final String SECTION = "schedule.";
    private static final String PD_SERVER_PREFIX = "/config/ttl/";

    /**
     * One temporary value.
     *
     * @param name the name with its section, such as {@code schedule.leader-schedule-limit}, or a
     *     store limit of an older pd-server, such as {@code add-peer-4}
     */
    public record Entry(String name, String value, Instant expires) {
        /** Returns the name without the section {@code schedule}. */
        public String key() {
            return withoutSection(name);
        }

        /** Returns, for example, {@code leader-schedule-limit is temporarily 0, until TIME}. */
        public String describe() {
            return key() + " is temporarily " + value + ", until " + Times.utc(expires);
        }

        /** Returns the command that deletes the value. */
        public String clearCommand() {
            return "pdctl config delete temporary " + key();
        }
    }

    /** Reads the values from either program. Throws only if the command is interrupted. */
    public static TemporarySettings read(PdClient client) {
        try {
            return new TemporarySettings(fetch(client), null);
        } catch (CtlException e) {
            Cancellation.check();
            return new TemporarySettings(List.of(), e);
        }
    }

    /** Returns the temporary value of a setting, which is named with or without its section. */
    public Optional<Entry> find(String name) {
        return entries.stream()
                .filter(entry -> entry.key().equals(withoutSection(name)))
                .findFirst();
    }

    /** Returns the values by their names without the section. A value is always a string. */
    public Map<String, Object> values() {
        Map<String, Object> values = new LinkedHashMap<>();
        entries.forEach(entry -> values.put(entry.key(), entry.value()));
        return values;
    }

    private static String withoutSection(String name) {
        return name.startsWith(SECTION) ? name.substring(SECTION.length()) : name;
    }

    private static List<Entry> fetch(PdClient client) {
        return client.getIfServed(WHAT, ConfigApi.TEMPORARY)
                .map(all ->
                        all.stream()
                                .map(one ->
                                        new Entry(
                                                one.name(),
                                                one.value(),
                                                Instant.ofEpochMilli(one.expiresMs())))
                                .toList())
                .orElseGet(() -> fromLeases(client));
    }

    /** Reads pd-server's values. Each is an etcd key with a lease. */
    private static List<Entry> fromLeases(PdClient client) {
        String end = PD_SERVER_PREFIX.replaceFirst("/$", "0");
        ProtoMessage range = new ProtoMessage().with(1, PD_SERVER_PREFIX).with(2, end);
        List<Entry> entries = new ArrayList<>();
        for (ProtoMessage pair : etcd(client, "KV/Range", range).messages(2)) {
            ProtoMessage lease = new ProtoMessage().with(1, pair.number(6));
            long seconds = etcd(client, "Lease/LeaseTimeToLive", lease).number(3);
            if (seconds >= 0) {
                entries.add(
                        new Entry(
                                pair.text(1).substring(PD_SERVER_PREFIX.length()),
                                normalized(pair.text(1), pair.text(5)),
                                client.now().plusSeconds(seconds)));
            }
        }
        return entries;
    }

    /** Returns a value as pd-server reads it: a switch has several spellings, a limit is whole. */
    private static String normalized(String key, String value) {
        if (key.contains(".enable-")) {
            return value.matches("0|[fF]|false|False|FALSE")
                    ? "false"
                    : value.replaceFirst("^(1|[tT]|True|TRUE)$", "true");
        }
        return key.contains(SECTION) ? value.replaceFirst("^(\\d+)\\.\\d*$", "$1") : value;
    }

    private static ProtoMessage etcd(PdClient client, String method, ProtoMessage request) {
        return new GrpcCall(client.connection()).askAny(WHAT, "etcdserverpb." + method, request);
    }
}
