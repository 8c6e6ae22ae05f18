package org.pdtoolkit.ctl.command;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.CompletionSource;
import org.pdtoolkit.ctl.cli.ConfigFile;
import org.pdtoolkit.ctl.cli.Context;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.command.member.MemberCommand;
import org.pdtoolkit.ctl.model.ClusterNames;
import org.pdtoolkit.ctl.render.Console;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.tidb.Catalog;
import org.pdtoolkit.ctl.tidb.KeyName;
import org.pdtoolkit.ctl.tidb.Schema;
import org.pdtoolkit.ctl.tidb.SqlName;
import org.pdtoolkit.ctl.tidb.TableInfo;
import org.pdtoolkit.ctl.tidb.Tidb;

/**
 * {@code __names WHAT}: prints dynamic completion candidates, one per line, for the completion
 * scripts.
 */
public final class NamesCommand {
    static final String NAME = "__names";

    private static final int LOGICAL_BITS = 18;

    private NamesCommand() {}

    static CommandNode node() {
        List<String> kinds = new ArrayList<>();
        for (CompletionSource live : CompletionSource.values()) {
            kinds.add(live.word());
        }
        return CommandNode.command(NAME, "Lists completion candidates.", NamesCommand::run)
                .readsBundle()
                .withoutSchema()
                .argument("WHAT", "the kind of candidate, such as members or stores", kinds)
                .hidden();
    }

    private static void run(Invocation call) {
        StringBuilder text = new StringBuilder();
        for (CompletionSource live : CompletionSource.values()) {
            if (live.word().equals(call.argument(0))) {
                read(live, call.session().console(), call.client(), call.settings().context())
                        .forEach(name -> text.append(name).append('\n'));
            }
        }
        call.session().console().data(text.toString());
    }

    /**
     * Returns the candidates of a source, from PD or from local state. Omits names with control
     * characters, because shells print candidates and insert them into the line unescaped.
     */
    public static List<String> read(
            CompletionSource live, Console console, PdClient client, Context context) {
        return all(live, console, client, context).stream().filter(SafeText::isPrintable).toList();
    }

    private static List<String> all(
            CompletionSource live, Console console, PdClient client, Context context) {
        return switch (live) {
            case CONTEXTS -> ConfigFile.read(console).contexts();
            // The shell completes file names itself.
            case FILES -> List.of();
            case TIMESTAMP -> List.of(Long.toString(client.now().toEpochMilli() << LOGICAL_BITS));
            case NOW -> List.of(Long.toString(client.now().getEpochSecond()));
            case MEMBERS -> client.members().names();
            case LEARNERS -> MemberCommand.learnerNames(client);
            case DATABASES, TABLES ->
                    sqlNames(
                            new Tidb(client.connection(), context.tidb(), true).schema(),
                            live,
                            client.connection().timeout());
            default -> ClusterNames.read(live.word(), client);
        };
    }

    /** Returns names with backticks only where they would otherwise select something else. */
    private static List<String> sqlNames(Schema schema, CompletionSource live, Duration limit) {
        if (live == CompletionSource.DATABASES) {
            return schema.databases().stream().map(NamesCommand::database).toList();
        }
        List<TableInfo> tables = Catalog.read(schema, new TreeSet<>(), Set.of(), limit).tables();
        Set<String> plain =
                tables.stream()
                        .map(table -> folded(table.database(), table.name()))
                        .collect(Collectors.toSet());
        List<String> names = new ArrayList<>();
        for (TableInfo table : tables) {
            String typed = database(table.database()) + "." + table.name();
            KeyName other = KeyName.parse(typed);
            boolean ambiguous =
                    other != null
                            && !other.isWholeTable()
                            && plain.contains(
                                    folded(other.table().database(), other.table().table()));
            names.add(ambiguous || table.name().startsWith("`") ? table.label() : typed);
        }
        return names;
    }

    private static String folded(String database, String table) {
        return (database + "." + table).toLowerCase(Locale.ROOT);
    }

    private static String database(String name) {
        return name.contains(".") || name.startsWith("`") ? SqlName.quote(name) : name;
    }
}
