package org.pdtoolkit.ctl.cli;

import java.util.List;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Format;

/**
 * Defines the global flags and resolves them against the environment and the configuration files.
 */
public final class GlobalOptions {
    /** The flag that prints a write request instead of sending it. */
    static final String DRY_RUN = "--dry-run";

    public static final String HELP = "--help";

    /**
     * The name of the one command in which {@code --timeout} means the unsafe recovery timeout, as
     * in pd-ctl. Everywhere else the flag sets the request timeout.
     */
    public static final String RECOVERY = "remove-failed-stores";

    private GlobalOptions() {}

    public static void addTo(CommandNode root) {
        value(root, "ADDR[,ADDR...]", "PD client URLs, tried in order", "-u", "--pd");
        root.add(
                new CommandNode.Flag(
                        List.of("--context"),
                        "NAME",
                        "use a named cluster; see 'pdctl context'",
                        CompletionSource.CONTEXTS,
                        true));
        value(root, "FILE", "PEM file of trusted CA certificates", "--cacert");
        value(root, "FILE", "PEM file of the client certificate", "--cert");
        value(root, "FILE", "PEM file of the client private key", "--key");
        value(root, "DURATION", "timeout for each request, default 10s", "--timeout");
        root.add(
                new CommandNode.Flag(
                        List.of("-o", "--output"),
                        "FORMAT",
                        "table, json, jsonl, yaml, csv, tsv or raw (the output of pd-ctl)",
                        Format.words(),
                        true));
        value(root, "EXPR", "filter the JSON output with a jq expression", "--jq");
        value(root, null, "print the write request instead of sending it", DRY_RUN);
        value(root, null, "show the cause of an error", "--debug");
        value(root, null, "show help", "-h", HELP);
    }

    private static void value(CommandNode root, String label, String summary, String... names) {
        root.add(new CommandNode.Flag(List.of(names), label, summary, null, true));
    }

    /** Returns the settings for one command: its flags override the settings of the session. */
    public static Settings resolve(ParsedCommand line, Session session) {
        Settings base = session.settings();
        String context = line.last("--context");
        if (context != null) {
            ConfigFile config = ConfigFile.read(session.console());
            config.require(context);
            base = inContext(config, context);
        }
        String pd = line.last("--pd");
        String cacert = line.last("--cacert");
        String cert = line.last("--cert");
        String key = line.last("--key");
        String timeout = line.path().contains(RECOVERY) ? null : line.last("--timeout");
        String output = line.last("--output");
        String jq = line.last("--jq");
        Connection connection = base.connection();
        // Create a new Connection only if a flag changes it. Session can then usually compare
        // connections by identity. That avoids the record's generated equals method, which is slow
        // on its first call.
        if (pd != null || cacert != null || cert != null || key != null || timeout != null) {
            connection =
                    new Connection(
                            pd == null ? connection.endpoints() : Endpoint.parseList(pd),
                            cacert == null ? connection.cacert() : cacert,
                            cert == null ? connection.cert() : cert,
                            key == null ? connection.key() : key,
                            timeout == null
                                    ? connection.timeout()
                                    : Durations.parse("--timeout", timeout));
        }
        return new Settings(
                connection,
                output == null ? base.format() : Format.parse(output),
                jq == null ? base.jq() : jq,
                base.debug() || line.has("--debug"),
                pd == null ? base.context() : Context.NONE);
    }

    /**
     * Returns the session's settings. In order of precedence: environment, current context,
     * configuration files, built-in defaults.
     */
    public static Settings defaults(Console console, ConfigFile config) {
        String context = config.current();
        if (!context.isEmpty()) {
            config.require(context);
        }
        String pd = first(console, "", "PDCTL_PD", "PD_ADDR");
        return settings(
                first(console, config.text(context, "pd"), "PDCTL_PD", "PD_ADDR"),
                first(console, config.file(context, "cacert"), "PDCTL_CACERT", "CA_PATH"),
                first(console, config.file(context, "cert"), "PDCTL_CERT", "CERT_PATH"),
                first(console, config.file(context, "key"), "PDCTL_KEY", "KEY_PATH"),
                first(console, config.text(context, "timeout"), "PDCTL_TIMEOUT"),
                first(console, config.text(context, "output"), "PDCTL_OUTPUT"),
                pd.isEmpty() ? config.context(context) : Context.NONE);
    }

    /**
     * Returns the settings for a context (a named cluster) that the user selected explicitly. The
     * context's values take precedence over environment variables.
     */
    public static Settings inContext(ConfigFile config, String context) {
        return settings(
                config.text(context, "pd"),
                config.file(context, "cacert"),
                config.file(context, "cert"),
                config.file(context, "key"),
                config.text(context, "timeout"),
                config.text(context, "output"),
                config.context(context));
    }

    private static Settings settings(
            String pd,
            String cacert,
            String cert,
            String key,
            String timeout,
            String output,
            Context context) {
        Connection connection =
                new Connection(
                        pd.isEmpty() ? Settings.DEFAULT_ENDPOINTS : Endpoint.parseList(pd),
                        cacert,
                        cert,
                        key,
                        timeout.isEmpty()
                                ? Settings.DEFAULT_TIMEOUT
                                : Durations.parse("the timeout", timeout));
        Format format = output.isEmpty() ? null : Format.parse(output);
        return new Settings(connection, format, null, false, context);
    }

    private static String first(Console console, String otherwise, String... names) {
        for (String name : names) {
            String value = console.env(name);
            if (!value.isEmpty()) {
                return value;
            }
        }
        return otherwise;
    }
}
