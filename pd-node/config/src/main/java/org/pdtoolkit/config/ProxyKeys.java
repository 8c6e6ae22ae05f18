package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.config.ConfigKey.Group;

/** The options in {@link ConfigSchema} that configure proxy mode. */
final class ProxyKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();
    private static final long DAY_MILLIS = 86_400_000L;

    static final ConfigKey<String> PROXY =
            key("proxy", ConfigType.choice("off", "on", "readonly"), Group.PROXY)
                    .defaults("off")
                    .doc(
                            "Run as a proxy instead of a member. Use on to forward every"
                                    + " request to a member, or readonly to forward only reads. A"
                                    + " node with an existing data directory keeps its earlier"
                                    + " role as member or proxy.")
                    .register(LIST::add);

    static final ConfigKey<List<URI>> ENDPOINTS =
            key("endpoints", ConfigType.clientUrls(), Group.PROXY)
                    .doc(
                            "Client URLs from which a proxy fetches the member list. If"
                                    + " unset, the proxy uses the peer URLs of the initial"
                                    + " cluster.")
                    .register(LIST::add);

    static final ConfigKey<Long> PROXY_FAILURE_WAIT =
            key("proxy-failure-wait", ConfigType.durationOrMillis(0, DAY_MILLIS), Group.PROXY)
                    .defaults("5s")
                    .doc("How long a proxy waits before it retries an unreachable member.")
                    .register(LIST::add);

    static final ConfigKey<Long> PROXY_REFRESH_INTERVAL =
            key("proxy-refresh-interval", ConfigType.durationOrMillis(1, DAY_MILLIS), Group.PROXY)
                    .defaults("30s")
                    .doc(
                            "Interval at which a proxy refreshes the member list. While"
                                    + " the list is empty, the interval is 1s.")
                    .register(LIST::add);

    static final ConfigKey<Long> PROXY_DIAL_TIMEOUT =
            key("proxy-dial-timeout", ConfigType.durationOrMillis(1, DAY_MILLIS), Group.PROXY)
                    .defaults("1s")
                    .doc("Timeout for a proxy's connection to a member.")
                    .register(LIST::add);

    static final ConfigKey<Long> PROXY_WRITE_TIMEOUT =
            key("proxy-write-timeout", ConfigType.durationOrMillis(1, DAY_MILLIS), Group.PROXY)
                    .defaults("5s")
                    .doc(
                            "How long a proxy waits for a member to accept more data of"
                                    + " an HTTP request.")
                    .register(LIST::add);

    static final ConfigKey<Long> PROXY_READ_TIMEOUT =
            key("proxy-read-timeout", ConfigType.durationOrMillis(0, DAY_MILLIS), Group.PROXY)
                    .defaults("0s")
                    .doc(
                            "How long a proxy waits for more data of a member's HTTP"
                                    + " response. 0 means no timeout, which long-running watches"
                                    + " need.")
                    .register(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private ProxyKeys() {}
}
