package org.pdtoolkit.config;

import java.math.BigDecimal;
import java.util.Set;
import java.util.regex.Pattern;

/** Translates the keys and values of etcd's YAML file to those of its flags. */
final class EtcdFileKeys {
    /** The keys whose value is a mapping. */
    static final Set<String> SECTIONS =
            Set.of(
                    "client-transport-security",
                    "peer-transport-security",
                    "socket-options",
                    "discovery-config",
                    "discovery-config.client",
                    "discovery-config.client.secure",
                    "discovery-config.client.auth");

    /** The implemented options that are a {@code time.Duration} in etcd's {@code embed.Config}. */
    private static final Set<String> NANOSECONDS =
            Set.of(
                    "corrupt-check-time",
                    "discovery-dial-timeout",
                    "discovery-keepalive-time",
                    "discovery-keepalive-timeout",
                    "discovery-request-timeout",
                    "grpc-keepalive-interval",
                    "grpc-keepalive-min-time",
                    "grpc-keepalive-timeout",
                    "watch-progress-notify-interval");

    /** Matches a number. Tools that hold numbers as floats write 5 s as 5e+09. */
    private static final Pattern NUMBER =
            Pattern.compile("\\d{1,19}(\\.\\d{1,19})?([eE]\\+?\\d{1,2})?");

    private EtcdFileKeys() {}

    /** Returns the flag for a dotted key. Only the keys in {@link #SECTIONS} differ from it. */
    static String flag(String key) {
        return key.replaceFirst("^client-transport-security\\.(?=allowed)", "client-cert-")
                .replaceFirst("^client-transport-security\\.", "")
                .replaceFirst("^peer-transport-security\\.(?=allowed)", "peer-cert-")
                .replaceFirst("^peer-transport-security\\.", "peer-")
                .replaceFirst("^socket-options\\.", "socket-")
                .replaceFirst("^discovery-config\\.client\\.auth\\.username$", "discovery-user")
                .replaceFirst("^discovery-config\\.(client\\.(secure\\.|auth\\.)?)?", "discovery-");
    }

    /** Returns a value as the option's flag takes it: a duration gets its unit. */
    static String value(ConfigKey<?> option, String text) {
        if (!NANOSECONDS.contains(option.name()) || !NUMBER.matcher(text).matches()) {
            return text;
        }
        BigDecimal nanos = new BigDecimal(text);
        // As in etcd, zero disables the corruption check, and is otherwise the same as no value.
        boolean unset = nanos.signum() == 0 && !option.equals(ConfigSchema.CORRUPT_CHECK_TIME);
        return unset ? "" : nanos.toPlainString() + "ns";
    }
}
