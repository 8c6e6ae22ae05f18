package org.pdtoolkit.ctl;

import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.api.AdminApi;
import org.pdtoolkit.api.CertificateApi;
import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.GcApi;
import org.pdtoolkit.api.HotApi;
import org.pdtoolkit.api.KeyspaceApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.api.OutageApi;
import org.pdtoolkit.api.RaftApi;
import org.pdtoolkit.api.RecordField;
import org.pdtoolkit.api.RecordField.Presence;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.api.ResourceApi;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.api.RuleApi;
import org.pdtoolkit.api.SchedulingApi;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.schedule.option.Setting;
import org.pdtoolkit.units.GoDuration;

/** Completes a response in which a test spells only the fields that matter to it. */
public final class Abbreviated {
    private static final Map<String, Object> USUAL =
            Map.of(
                    "capacity",
                    "0B",
                    "available",
                    "0B",
                    "used_size",
                    "0B",
                    "leader_weight",
                    1,
                    "region_weight",
                    1,
                    "max-merge-region-keys",
                    540_000,
                    "enable-placement-rules",
                    "false",
                    "state_name",
                    "Up");

    private static final List<Class<?>> APIS =
            List.of(
                    AdminApi.class,
                    CertificateApi.class,
                    ClusterApi.class,
                    ConfigApi.class,
                    GcApi.class,
                    HotApi.class,
                    KeyspaceApi.class,
                    MemberApi.class,
                    OutageApi.class,
                    RaftApi.class,
                    RegionApi.class,
                    ResourceApi.class,
                    RuleApi.class,
                    SchedulingApi.class,
                    StoreApi.class);

    private Abbreviated() {}

    /** Completes the response to a request such as {@code GET /pd/api/v1/stores}. */
    public static String response(String call, String body) {
        String[] request = call.split(" ", 2);
        Request asked = new Request("", request[0], request[1], null);
        for (Class<?> api : APIS) {
            for (Field constant : api.getFields()) {
                if (constant.getGenericType() instanceof ParameterizedType route
                        && asked.is(valueOf(constant))
                        && !constant.getName().equals("TOP")) {
                    return complete(route.getActualTypeArguments()[0], body);
                }
            }
        }
        return asked.is(RegionApi.TOP) ? complete(RegionApi.Regions.class, body) : body;
    }

    private static Route<?> valueOf(Field constant) {
        try {
            return (Route<?>) constant.get(null);
        } catch (IllegalAccessException e) {
            throw new LinkageError(e.getMessage(), e);
        }
    }

    /** Reads a record from abbreviated JSON. */
    public static <T> T read(Class<T> type, String json) {
        return Json.read(type, complete(type, json));
    }

    /** Completes the JSON of a record. */
    public static String complete(Type type, String body) {
        Object tree = Cancellation.orElse(() -> Json.parse(body), null);
        Object completed = complete(type, tree);
        return Objects.equals(tree, completed) ? body : Json.compact(completed);
    }

    private static Object complete(Type type, Object tree) {
        if (type instanceof ParameterizedType container) {
            Type[] arguments = container.getActualTypeArguments();
            Type element = arguments[arguments.length - 1];
            if (tree instanceof List<?> items) {
                return items.stream().map(item -> complete(element, item)).toList();
            }
            Map<String, Object> entries = new LinkedHashMap<>(Json.fields(tree));
            entries.replaceAll((key, value) -> complete(element, value));
            return tree instanceof Map ? entries : tree;
        }
        if (!(type instanceof Class<?> record && record.isRecord() && tree instanceof Map)) {
            return tree;
        }
        Map<String, Object> fields = new LinkedHashMap<>(Json.fields(tree));
        for (RecordField field : RecordField.of(record)) {
            boolean region =
                    record == RegionApi.RegionInfo.class
                            && field.name().matches(".*_(key|keys|size|bytes|usage)")
                            && !fields.containsKey("same_placement");
            if (!fields.containsKey(field.name())
                    && (field.presence() == Presence.REQUIRED || region)) {
                fields.put(field.name(), usual(record, field));
            }
            fields.computeIfPresent(field.name(), (name, value) -> complete(field.type(), value));
        }
        return fields;
    }

    private static Object usual(Class<?> record, RecordField field) {
        Class<?> type = field.accessor().getReturnType();
        if (type.isRecord() || type == Map.class) {
            return Map.of();
        } else if (type == List.class) {
            return List.of();
        }
        Object zero =
                type == String.class
                        ? ""
                        : type == Instant.class
                                ? Instant.EPOCH.toString()
                                : type == boolean.class ? false : 0;
        return record.getEnclosingClass() != ConfigApi.class || USUAL.containsKey(field.name())
                ? USUAL.getOrDefault(field.name(), zero)
                : Stream.of(Setting.values())
                        .filter(setting -> setting.path().endsWith("." + field.name()))
                        .<Object>map(setting -> asSent(setting.defaultValue(), type))
                        .findFirst()
                        .orElse(zero);
    }

    private static Object asSent(Object setting, Class<?> type) {
        if (setting instanceof List<?> words) {
            return words.stream().map(String::valueOf).collect(Collectors.joining(","));
        }
        return type == String.class && setting instanceof Long millis
                ? GoDuration.formatMillis(millis)
                : setting;
    }
}
