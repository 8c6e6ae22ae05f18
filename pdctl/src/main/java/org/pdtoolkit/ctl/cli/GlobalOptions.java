package org.pdtoolkit.ctl.cli;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pdtoolkit.ctl.bundle.Bundle;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Credentials;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.Format;
import org.pdtoolkit.ctl.text.Durations;

/**
 * Defines the global flags and resolves them against the environment and the configuration files.
 */
public final class GlobalOptions {
    /** The flag that prints a write request instead of sending it. */
    static final String DRY_RUN = "--dry-run";

    public static final String YES = "--yes";
    public static final String NO_HEADERS = "--no-headers";
    public static final String COLUMNS = "--columns";

    /** The flag that asks for table names in every output format. */
    public static final String NAMES = "--names";

    public static final String TIDB = "--tidb";

    /** The flags that also apply to the commands of a script or shell that they start. */
    static final List<String> SWITCHES = List.of(DRY_RUN, YES, NO_HEADERS, NAMES);

    static final String BUNDLE = "--bundle";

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
        value(root, "FILE", "read a debug bundle instead of a cluster", BUNDLE);
        value(root, "FILE", "PEM file of trusted CA certificates", "--cacert");
        value(root, "FILE", "PEM file of the client certificate", "--cert");
        value(root, "FILE", "PEM file of the client private key", "--key");
        value(root, "NAME", "etcd user to authenticate as", "--user");
        value(root, "FILE", "file with the password of --user", "--password-file");
        value(root, "DURATION", "timeout for each request, default 10s", "--timeout");
        root.add(
                new CommandNode.Flag(
                        List.of("-o", "--output"),
                        "FORMAT",
                        "table, json, jsonl, yaml, csv, tsv or raw (the output of pd-ctl)",
                        Format.words(),
                        true));
        value(
                root,
                "EXPR",
                "filter the JSON with a jq expression; -r prints strings without quotes",
                "--jq");
        value(
                root,
                "ADDR|off",
                "TiDB status port for table names; default: found through PD",
                TIDB);
        value(root, null, "show table names also in a pipe and in JSON", NAMES);
        value(root, "A,B", "only these columns of a list, in table, csv and tsv", COLUMNS);
        value(root, null, "omit the header line of table, csv and tsv", NO_HEADERS);
        value(root, null, "validate the change and show its effect, without applying it", DRY_RUN);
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
        String pd = line.last("--pd");
        if (line.has(BUNDLE) || base.connection().isOffline()) {
            base = offline(line, session.console(), base);
        } else if (context != null) {
            ConfigFile config = ConfigFile.read(session.console());
            config.require(context);
            base = inContext(config, context);
        }
        Context used = base.context();
        Credentials credentials = base.connection().credentials();
        if (pd != null && context == null && !base.connection().isOffline()) {
            ConfigFile config = ConfigFile.read(session.console());
            String owner = config.contextAt(Endpoint.parseList(pd), used.name());
            used = config.context(owner);
            credentials = credentials(session.console(), config, owner);
        }
        String output = line.last("--output");
        String jq = line.last("--jq");
        Set<String> switches = new HashSet<>(session.settings().switches());
        for (String name : SWITCHES) {
            if (line.has(name)) {
                switches.add(name);
            }
        }
        return new Settings(
                connection(line, session.console(), base.connection(), credentials),
                output == null ? base.format() : Format.parse(output),
                jq == null ? base.jq() : jq,
                base.debug() || line.has("--debug"),
                used.withTidb(line.last(TIDB)),
                switches);
    }

    /** Returns settings that read a bundle, without the context, TLS files and user of the base. */
    private static Settings offline(ParsedCommand line, Console console, Settings base) {
        if (line.has("--context")) {
            throw CtlException.usage(
                    "--context selects a running cluster, so it cannot be combined with --bundle",
                    "omit one of them; to leave a shell that reads a bundle, type 'exit'");
        }
        if (!line.has(BUNDLE)) {
            return base;
        }
        Bundle bundle = Bundle.open(file(line, console, BUNDLE));
        console.note("note: " + bundle.summary());
        Connection connection =
                Settings.BUILT_IN
                        .connection()
                        .withEndpoints(bundle.endpoints())
                        .withTransport(bundle);
        return new Settings(
                connection, base.format(), base.jq(), base.debug(), Context.NONE, base.switches());
    }

    private static Connection connection(
            ParsedCommand line, Console console, Connection base, Credentials known) {
        String pd = line.last("--pd");
        String cacert = file(line, console, "--cacert");
        String cert = file(line, console, "--cert");
        String key = file(line, console, "--key");
        String user = line.last("--user");
        String passwordFile = file(line, console, "--password-file");
        String timeout = line.path().contains(RECOVERY) ? null : line.last("--timeout");
        if (base.isOffline()) {
            return pd == null ? base : base.withEndpoints(Endpoint.parseList(pd));
        }
        // Create a new Connection only if a flag changes it. Session can then usually compare
        // connections by identity. That avoids the record's generated equals method, which is slow
        // on its first call.
        boolean tls = cacert != null || cert != null || key != null;
        if (pd == null && !tls && user == null && passwordFile == null && timeout == null) {
            return base;
        }
        String ownFile = user == null || user.equals(known.user()) ? known.passwordFile() : "";
        return new Connection(
                pd == null ? base.endpoints() : Endpoint.parseList(pd),
                cacert == null ? base.cacert() : cacert,
                cert == null ? base.cert() : cert,
                key == null ? base.key() : key,
                timeout == null ? base.timeout() : Durations.parse("--timeout", timeout),
                new Credentials(
                        user == null ? known.user() : user,
                        passwordFile == null ? ownFile : passwordFile,
                        known.password()));
    }

    private static String file(ParsedCommand line, Console console, String flag) {
        String name = line.last(flag);
        return name == null ? null : UserFiles.expandHome(console, name);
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
        String pd = EnvironmentOverrides.value(console, "pd", "");
        String owner = pd.isEmpty() ? context : config.contextAt(Endpoint.parseList(pd), context);
        return settings(
                config,
                context,
                console,
                credentials(console, config, owner),
                config.context(owner));
    }

    /**
     * Returns the settings for a context (a named cluster) that the user selected explicitly. The
     * context's values take precedence over environment variables.
     */
    public static Settings inContext(ConfigFile config, String context) {
        Credentials credentials =
                new Credentials(
                        config.text(context, "user"),
                        config.file(context, "password-file"),
                        config.environmentPassword());
        return settings(config, context, null, credentials, config.context(context));
    }

    /** Returns the credentials from the environment, or else those saved for the context. */
    private static Credentials credentials(Console console, ConfigFile config, String context) {
        String saved = config.text(context, "user");
        String user = EnvironmentOverrides.value(console, "user", saved);
        String password = config.environmentPassword();
        boolean useFile = password.isEmpty() && user.equals(saved);
        return new Credentials(
                user, useFile ? config.file(context, "password-file") : "", password);
    }

    /**
     * Returns the settings that the files have for a context.
     *
     * @param console supplies the variables that override the files; {@code null} to ignore them
     */
    private static Settings settings(
            ConfigFile config,
            String name,
            Console console,
            Credentials credentials,
            Context context) {
        String pd = setting(config, name, console, "pd");
        String timeout = setting(config, name, console, "timeout");
        String output = setting(config, name, console, "output");
        Connection connection =
                new Connection(
                        pd.isEmpty() ? Settings.DEFAULT_ENDPOINTS : Endpoint.parseList(pd),
                        setting(config, name, console, "cacert"),
                        setting(config, name, console, "cert"),
                        setting(config, name, console, "key"),
                        timeout.isEmpty()
                                ? Settings.DEFAULT_TIMEOUT
                                : Durations.parse("the timeout", timeout),
                        credentials);
        Format format = output.isEmpty() ? null : Format.parse(output);
        return new Settings(connection, format, null, false, context, Set.of());
    }

    private static String setting(ConfigFile config, String name, Console console, String key) {
        String stored = config.file(name, key);
        return console == null ? stored : EnvironmentOverrides.value(console, key, stored);
    }
}
