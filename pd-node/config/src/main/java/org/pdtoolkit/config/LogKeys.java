package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.config.ConfigKey.Group;

/** The options in {@link ConfigSchema} for logs and metrics. */
final class LogKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();

    static final ConfigKey<String> LOG_LEVEL =
            key(
                            "log-level",
                            ConfigType.choice(
                                    "debug", "info", "warn", "error", "fatal", "panic", "dpanic",
                                    "warning"),
                            Group.LOG)
                    .letter('L')
                    .inFile("log.level")
                    .defaults("info")
                    .reloadable()
                    .doc("Minimum severity of logged messages.")
                    .register(LIST::add);

    static final ConfigKey<Path> LOG_FILE =
            key("log-file", ConfigType.path("FILE"), Group.LOG)
                    .inFile("log.file.filename")
                    .derived("standard error")
                    .doc("Log file. Must be outside the data directory.")
                    .register(LIST::add);

    static final ConfigKey<String> LOG_FORMAT =
            key("log-format", ConfigType.choice("text", "json", "console"), Group.LOG)
                    .inFile("log.format")
                    .defaults("text")
                    .doc(
                            "Log format: text writes key=value pairs, json writes one"
                                    + " object per line. console is an alias for text.")
                    .register(LIST::add);

    static final ConfigKey<String> REDACT_INFO_LOG =
            key("redact-info-log", ConfigType.choice("false", "true", "marker"), Group.LOG)
                    .inFile("security.redact-info-log")
                    .derived("<true with encryption, else false>")
                    .doc(
                            "Redact user data, such as region keys, in the log. With"
                                    + " true, the data is replaced by a question mark. With"
                                    + " marker, the data is enclosed in angle quotation marks.")
                    .register(LIST::add);

    static final ConfigKey<Long> LOG_FILE_MAX_SIZE =
            key("log-file-max-size", ConfigType.integer(1, 1_000_000), Group.LOG)
                    .inFile("log.file.max-size")
                    .defaults("300")
                    .doc("Size in MiB at which the log file is rotated.")
                    .register(LIST::add);

    static final ConfigKey<Long> LOG_FILE_MAX_DAYS =
            key("log-file-max-days", ConfigType.integer(0, 36_500), Group.LOG)
                    .inFile("log.file.max-days")
                    .defaults("0")
                    .doc("Number of days to keep rotated log files; 0 keeps them forever.")
                    .register(LIST::add);

    static final ConfigKey<Long> LOG_FILE_MAX_BACKUPS =
            key("log-file-max-backups", ConfigType.integer(0, 10_000), Group.LOG)
                    .inFile("log.file.max-backups")
                    .defaults("0")
                    .doc("Number of rotated log files to keep; 0 keeps all.")
                    .register(LIST::add);

    static final ConfigKey<String> METRICS_ADDR =
            key("metrics-addr", ConfigType.text("HOST:PORT"), Group.LOG)
                    .inFile("metric.address")
                    .doc(
                            "Address of a Prometheus Pushgateway. Not supported yet:"
                                    + " setting it only logs a warning. Metrics are served at"
                                    + " /metrics on the client port.")
                    .register(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private LogKeys() {}
}
