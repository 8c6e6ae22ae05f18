package org.pdtoolkit.ctl.model;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.ctl.client.GrpcCall;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ProtoMessage;

/** Selects the cluster-wide settings from PD's responses. */
public final class ClusterConfig {
    private static final List<String> SECTIONS =
            List.of("schedule", "replication", "replication-mode", "pd-server", "keyspace");

    /**
     * Stores and schedulers have their own endpoints, and pd-server chooses the Dashboard's host.
     */
    private static final List<String> OMITTED =
            List.of(
                    "schedule.store-limit",
                    "schedule.schedulers-v2",
                    "schedule.schedulers-payload",
                    "pd-server.dashboard-address");

    private ClusterConfig() {}

    /** Returns the cluster-wide settings of a configuration by their dotted names. */
    public static Map<String, Object> settings(Object config) {
        Map<String, Object> settings = new TreeMap<>();
        for (String section : SECTIONS) {
            if (Json.fields(config).get(section) instanceof Map<?, ?> fields) {
                fields.forEach((name, value) -> settings.put(section + "." + name, value));
            }
        }
        OMITTED.forEach(settings::remove);
        for (String name : List.of("cluster-version", "label-property")) {
            settings.compute(name, (same, absent) -> Json.fields(config).get(name));
        }
        return settings;
    }

    /** Parses a response. PD sends plain text with status 200 for a scheduler without settings. */
    public static Object parse(String body) {
        return body.strip().equals("not implements") ? null : Json.parse(body);
    }

    /** Reads a scheduler's record through the etcd API. Returns {@code null} if it has none. */
    public static Object storedScheduler(PdClient client, String clusterId, String name) {
        ProtoMessage range =
                new ProtoMessage().with(1, "/pd/" + clusterId + "/scheduler_config/" + name);
        String record =
                new GrpcCall(client.connection())
                        .askAny("read its stored settings", "etcdserverpb.KV/Range", range)
                        .message(2)
                        .text(5);
        return record.isEmpty() ? null : Json.parse(record);
    }

    /** Returns the settings that the server shows for a scheduler, as {@link #parse} does. */
    public static Object scheduler(PdClient client, String name) {
        return parse(
                client.call("get the settings of " + name, SchedulingApi.CONFIG.at(name)).body());
    }
}
