package org.pdtoolkit.ctl.command.context;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.MemberApi.Members;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.ConfigFile;
import org.pdtoolkit.ctl.cli.EnvironmentOverrides;
import org.pdtoolkit.ctl.cli.GlobalOptions;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.CredentialFiles;
import org.pdtoolkit.ctl.client.Credentials;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.WriteWatch;
import org.pdtoolkit.ctl.render.Table;
import org.pdtoolkit.ctl.render.TableView;
import org.pdtoolkit.units.BomText;

/** {@code context}: manages named clusters, each with its addresses and TLS files. */
public final class ContextCommand {
    private static final String PRODUCTION = "--production";
    private static final String CONFIRM = "--confirm";

    private ContextCommand() {}

    public static CommandNode node() {
        CommandNode command =
                CommandNode.command(
                                "context",
                                "Lists and manages contexts (named clusters).",
                                ContextCommand::list)
                        .needsCluster()
                        .schema(Context[].class)
                        .about(
                                "A context stores a cluster's addresses and TLS files in"
                                        + " ~/.config/pdctl/config.toml. --context NAME selects it"
                                        + " for one command.")
                        .example("pdctl context", "pdctl --context test member");
        command.subcommand("use", "Sets the default context.", ContextCommand::use)
                .printsSuccess()
                .argument("NAME", "the context name", CompletionSource.CONTEXTS)
                .example("pdctl context use test");
        command.subcommand("add", "Adds a context.", ContextCommand::add)
                .printsSuccess()
                .argument("NAME", "letters, digits, - and _")
                .flag(PRODUCTION, "mark the cluster as production in the shell prompt")
                .option(
                        CONFIRM,
                        "WHEN",
                        "when destructive commands need confirmation: terminal (default) or always")
                .about(
                        "Saves the addresses, TLS files and user given on the same command line."
                                + " With --user and no --password-file, asks for the password and"
                                + " saves it in a file that only you can read.",
                        "With --confirm always, destructive commands ask on the terminal even in a"
                                + " pipe or script, and need --yes where there is no terminal. Use"
                                + " it for production.",
                        "With --production or --confirm always, also reads and saves the cluster"
                                + " id, so that both apply at every address of the cluster.")
                .example(
                        "pdctl -u https://10.0.1.5:2379 --cacert ca.pem context add prod"
                                + " --production --confirm always");
        command.subcommand("remove", "Removes a context.", ContextCommand::remove)
                .printsSuccess()
                .argument("NAME", "the context name", CompletionSource.CONTEXTS)
                .example("pdctl context remove test");
        return command;
    }

    private static void list(Invocation call) {
        ConfigFile config = ConfigFile.read(call.session().console());
        String current = call.session().settings().context().name();
        List<Context> contexts = new ArrayList<>();
        for (String name : config.contexts()) {
            contexts.add(
                    new Context(
                            name,
                            name.equals(current),
                            config.text(name, "production").equals("true"),
                            config.text(name, "pd"),
                            config.text(name, "confirm").equals("always") ? "always" : "terminal",
                            config.text(name, "user")));
        }
        EnvironmentOverrides.report(call.session().console(), config, null);
        call.show(new ContextView(contexts));
    }

    private static void use(Invocation call) {
        ConfigFile config = ConfigFile.read(call.session().console());
        String name = call.argument(0);
        config.require(name);
        WriteWatch.record(!name.equals(config.current()));
        config.saveCurrent(name);
        call.session()
                .use(
                        GlobalOptions.inContext(config, name)
                                .with(call.session().settings().switches()));
        // Later runs will not use what the environment overrides.
        EnvironmentOverrides.report(call.session().console(), config, null);
        call.success(Map.of("context", name));
    }

    private static void add(Invocation call) {
        String name = call.argument(0);
        ConfigFile config = ConfigFile.read(call.session().console());
        if (!name.matches("[A-Za-z0-9_-]+") || config.contexts().contains(name)) {
            throw CtlException.usage(
                    "'"
                            + name
                            + "' "
                            + (name.matches("[A-Za-z0-9_-]+")
                                    ? "already exists"
                                    : "is not a valid context name"),
                    "use letters, digits, - and _; 'pdctl context' lists the existing names");
        }
        String confirm = call.option(CONFIRM);
        if (confirm != null && !ConfigFile.CONFIRM_WORDS.contains(confirm)) {
            throw CtlException.usage(
                    "invalid --confirm '" + confirm + "'", "use always or terminal");
        }
        Path file = ConfigFile.userFile(call.session().console());
        try {
            if (file == null) {
                throw new IOException("HOME is not set");
            }
            Files.createDirectories(file.getParent());
            // Append to the file, to preserve its comments and order.
            BomText.append(
                    file, section(call, name) + credentials(call, PasswordFile.of(file, name)));
            if (call.flag(PRODUCTION) || "always".equals(confirm)) {
                BomText.append(file, clusterId(call, name));
            }
        } catch (IOException e) {
            throw cannotWrite(e);
        }
        WriteWatch.record(true);
        call.success(Map.of("context", name, "file", file.toString()));
    }

    private static void remove(Invocation call) {
        String name = call.argument(0);
        ConfigFile config = ConfigFile.read(call.session().console());
        config.require(name);
        Path file = ConfigFile.userFile(call.session().console());
        boolean removed;
        try {
            removed = file != null && ConfigEdit.remove(file, name);
            if (removed
                    && config.text(name, "password-file")
                            .equals(absolute(PasswordFile.of(file, name).toString()))) {
                Files.deleteIfExists(PasswordFile.of(file, name));
            }
        } catch (IOException e) {
            throw cannotWrite(e);
        }
        if (!removed) {
            throw CtlException.usage(
                    "'"
                            + name
                            + "' cannot be removed: there is no [contexts."
                            + name
                            + "] section in "
                            + file,
                    "edit the file that defines the context, such as /etc/pdctl/config.toml");
        }
        WriteWatch.record(true);
        // Print the address of the removed context, so that the user can add it again if needed.
        call.success(Map.of("context", name, "pd", config.text(name, "pd")));
    }

    private static String section(Invocation call, String name) {
        Connection connection = call.settings().connection();
        List<String> urls = connection.endpoints().stream().map(Endpoint::toString).toList();
        StringBuilder text = new StringBuilder("\n[contexts." + name + "]\n");
        add(text, "pd", String.join(",", urls));
        add(text, "cacert", absolute(connection.cacert()));
        add(text, "cert", absolute(connection.cert()));
        add(text, "key", absolute(connection.key()));
        add(text, "confirm", call.flag(CONFIRM) ? call.option(CONFIRM) : "");
        add(text, "tidb", call.flag(GlobalOptions.TIDB) ? call.option(GlobalOptions.TIDB) : "");
        return text.append(call.flag(PRODUCTION) ? "production = true\n" : "").toString();
    }

    /** Returns the key with the id of a saved context's cluster; empty if it cannot be read. */
    private static String clusterId(Invocation call, String name) {
        ConfigFile config = ConfigFile.read(call.session().console());
        Connection saved = GlobalOptions.inContext(config, name).connection();
        PdClient client = new PdClient(saved.withTimeout(call.settings().connection().timeout()));
        String problem = "the response has no cluster id";
        StringBuilder text = new StringBuilder();
        try {
            Members members = client.members();
            add(text, ConfigFile.CLUSTER_ID, members.hasClusterId() ? members.clusterId() : "");
        } catch (CtlException e) {
            problem = e.getMessage();
        }
        if (text.isEmpty()) {
            call.note(
                    "the context is saved without a cluster-id, so it is recognised only by its"
                            + " addresses; remove it and add it again when the cluster responds: "
                            + problem);
        }
        return text.toString();
    }

    /** Returns the keys for the user of the command line, and saves the password if needed. */
    private static String credentials(Invocation call, Path ownFile) throws IOException {
        StringBuilder text = new StringBuilder();
        if (call.flag("--user")) {
            Credentials credentials = call.settings().connection().credentials();
            String given = call.flag("--password-file") ? credentials.passwordFile() : null;
            // A pipe is gone after this command, so its password is saved like a typed one.
            boolean save = given == null || CredentialFiles.isDescriptor(given);
            if (save) {
                String password = given == null ? credentials.password() : credentials.secret();
                PasswordFile.save(ownFile, credentials.user(), password, call.session().console());
            }
            add(text, "user", credentials.user());
            add(text, "password-file", absolute(save ? ownFile.toString() : given));
        }
        return text.toString();
    }

    private static String absolute(String file) {
        if (CredentialFiles.isDescriptor(file)) {
            throw CtlException.usage(
                    "a context cannot refer to " + file + ", which exists only for this command",
                    "save the certificate or key in a file, and pass that file");
        }
        return file.isEmpty() ? "" : Path.of(file).toAbsolutePath().toString();
    }

    private static void add(StringBuilder text, String key, String value) {
        if (!value.isEmpty()) {
            // Quote the value as a JSON string, which is also a valid TOML string.
            text.append(key).append(" = ").append(Json.compact(value)).append('\n');
        }
    }

    private record Context(
            String name,
            boolean current,
            boolean production,
            @Doc("addresses, separated by commas") String pd,
            String confirm,
            String user) {
        List<String> row() {
            return List.of(
                    name, current ? "current" : "", production ? "production" : "", confirm, pd);
        }
    }

    private record ContextView(List<Context> contexts) implements TableView {
        @Override
        public Object tree() {
            return Json.tree(contexts);
        }

        @Override
        public Table table() {
            return new Table(
                    List.of("NAME", "USE", "KIND", "CONFIRM", "PD"),
                    contexts.stream().map(Context::row).toList());
        }
    }

    private static CtlException cannotWrite(IOException cause) {
        return CtlException.usage(
                "cannot write the configuration file: " + cause.getMessage(),
                "check the file's permissions and the free disk space");
    }
}
