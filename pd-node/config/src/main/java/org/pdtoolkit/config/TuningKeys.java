package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.config.ConfigKey.Group;

/** The options in {@link ConfigSchema} that turn off an optimization. */
final class TuningKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();

    static final ConfigKey<Boolean> WARM_UP =
            key("warm-up", ConfigType.bool(), Group.TUNING)
                    .defaults("true")
                    .doc("Accepted, but has no effect.")
                    .register(LIST::add);

    static final ConfigKey<Boolean> TSO_FAST_PATH =
            key("tso-fast-path", ConfigType.bool(), Group.TUNING)
                    .defaults("true")
                    .doc(
                            "Serve timestamp requests directly from their HTTP/2 frames."
                                    + " If false, every request goes through the gRPC library.")
                    .register(LIST::add);

    static final ConfigKey<Boolean> UNARY_FAST_PATH =
            key("unary-fast-path", ConfigType.bool(), Group.TUNING)
                    .defaults("true")
                    .doc(
                            "Serve region lookups and etcd's reads and writes directly from their"
                                    + " HTTP/2 frames. If false, they go through the gRPC library.")
                    .register(LIST::add);

    static final ConfigKey<Boolean> THROTTLE_HEARTBEATS =
            key("throttle-heartbeats", ConfigType.bool(), Group.TUNING)
                    .defaults("true")
                    .doc(
                            "Pause briefly between batches of region heartbeats while"
                                    + " timestamps are being served, to leave CPU time for them."
                                    + " Applies only with tso-fast-path.")
                    .register(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private TuningKeys() {}
}
