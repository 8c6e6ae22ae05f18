package org.pdtoolkit.cluster.access;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.wire.JsonTree;

/**
 * PD's service middleware configuration: the audit switch and the rate limits.
 *
 * @param audit whether write requests are recorded in the audit log
 */
public record ServiceMiddlewareConfig(boolean audit, Limits http, Limits grpc) {
    public static final ServiceMiddlewareConfig DEFAULT =
            new ServiceMiddlewareConfig(
                    true, new Limits(true, Map.of()), new Limits(true, Map.of()));

    private static final String AUDIT = "audit";
    private static final String ENABLE_AUDIT = "enable-audit";

    /**
     * The rate limits of either the HTTP or the gRPC API, keyed by service label (PD's name for an
     * endpoint).
     */
    public record Limits(boolean on, Map<String, RateLimit> byName) {
        public Limits {
            byName = Map.copyOf(byName);
        }

        public RateLimit of(String name) {
            return byName.getOrDefault(name, RateLimit.NONE);
        }

        /**
         * Returns a copy in which the endpoint {@code name} has the given limit. If {@code limit}
         * is unlimited, the endpoint's entry is removed.
         */
        public Limits with(String name, RateLimit limit) {
            Map<String, RateLimit> changed = new TreeMap<>(byName);
            if (limit.isUnlimited()) {
                changed.remove(name);
            } else {
                changed.put(name, limit);
            }
            return new Limits(on, changed);
        }
    }

    /** The rate-limit sections of the configuration, with their JSON keys. */
    public enum Section {
        HTTP("rate-limit", "enable-rate-limit", "limiter-config"),
        GRPC("grpc-rate-limit", "enable-grpc-rate-limit", "grpc-limiter-config");

        private final String text;
        private final String switchName;
        private final String limits;

        Section(String text, String switchName, String limits) {
            this.text = text;
            this.switchName = switchName;
            this.limits = limits;
        }
    }

    public Limits limits(Section section) {
        return section == Section.HTTP ? http : grpc;
    }

    public ServiceMiddlewareConfig with(Section section, Limits limits) {
        return section == Section.HTTP
                ? new ServiceMiddlewareConfig(audit, limits, grpc)
                : new ServiceMiddlewareConfig(audit, http, limits);
    }

    /**
     * Returns the name of the config section that contains the given boolean setting, or null if
     * there is no such setting.
     */
    public static String sectionOf(String switchName) {
        if (switchName.equals(ENABLE_AUDIT)) {
            return AUDIT;
        }
        for (Section section : Section.values()) {
            if (section.switchName.equals(switchName)) {
                return section.text;
            }
        }
        return null;
    }

    public static boolean hasSection(String name) {
        return name.equals(AUDIT)
                || name.equals(Section.HTTP.text)
                || name.equals(Section.GRPC.text);
    }

    /**
     * Returns a copy with a boolean setting changed. {@code name} must be a setting for which
     * {@link #sectionOf} returns a section.
     */
    public ServiceMiddlewareConfig withSwitch(String name, boolean on) {
        if (name.equals(ENABLE_AUDIT)) {
            return new ServiceMiddlewareConfig(on, http, grpc);
        }
        Section section = name.equals(Section.HTTP.switchName) ? Section.HTTP : Section.GRPC;
        return with(section, new Limits(on, limits(section).byName()));
    }

    /** Encodes the configuration as PD stores and returns it. */
    public Map<String, Object> toJson() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put(AUDIT, Map.of(ENABLE_AUDIT, String.valueOf(audit)));
        for (Section section : Section.values()) {
            Map<String, Object> shown = new LinkedHashMap<>();
            shown.put(section.switchName, String.valueOf(limits(section).on()));
            Map<String, Object> byName = new TreeMap<>();
            limits(section).byName().forEach((name, limit) -> byName.put(name, json(limit)));
            shown.put(section.limits, byName);
            json.put(section.text, shown);
        }
        return json;
    }

    private static Map<String, Object> json(RateLimit limit) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("QPS", limit.rate());
        json.put("QPSBurst", limit.burst());
        json.put("ConcurrencyLimit", limit.concurrency());
        return json;
    }

    /**
     * Decodes the stored configuration. A part that cannot be parsed falls back to its default
     * instead of failing, so that an administrator can still overwrite it.
     */
    static ServiceMiddlewareConfig decode(Bytes stored) {
        Map<?, ?> json;
        try {
            json = object(JsonTree.parse(stored));
        } catch (IllegalArgumentException e) {
            return DEFAULT;
        }
        ServiceMiddlewareConfig settings =
                new ServiceMiddlewareConfig(
                        on(object(json.get(AUDIT)), ENABLE_AUDIT), DEFAULT.http, DEFAULT.grpc);
        for (Section section : Section.values()) {
            Map<?, ?> shown = object(json.get(section.text));
            Map<String, RateLimit> byName = new TreeMap<>();
            object(shown.get(section.limits))
                    .forEach((name, limit) -> byName.put((String) name, limit(object(limit))));
            settings = settings.with(section, new Limits(on(shown, section.switchName), byName));
        }
        return settings;
    }

    private static Map<?, ?> object(Object json) {
        return json instanceof Map<?, ?> fields ? fields : Map.of();
    }

    private static boolean on(Map<?, ?> section, String name) {
        return !"false".equals(section.get(name));
    }

    private static RateLimit limit(Map<?, ?> json) {
        return RateLimit.NONE
                .withRate(nonNegative(json.get("QPS")))
                .withConcurrency((long) nonNegative(json.get("ConcurrencyLimit")));
    }

    private static double nonNegative(Object json) {
        return json instanceof Number number
                ? Math.max(0, Math.min(Long.MAX_VALUE, number.doubleValue()))
                : 0;
    }
}
