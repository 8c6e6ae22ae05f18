package org.pdtoolkit.tools.certs;

import java.io.InputStream;
import java.io.PrintStream;
import java.util.List;
import org.pdtoolkit.tools.storage.ToolCommand;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The {@code pd-node certs} command and its subcommands. */
@Command(
        name = "pd-node certs",
        description = "Creates and renews the TLS certificates of a small cluster.",
        footer = "Example: pd-node certs init tls --member pd1=10.0.1.11 --client admin")
public final class CertsCommand extends ToolCommand {
    private CertsCommand(Streams streams) {
        super(
                streams,
                List.of(
                        IssueCommand.Init.class,
                        IssueCommand.Add.class,
                        RenewCommand.class,
                        ListCommand.class));
    }

    /**
     * Runs a subcommand.
     *
     * @param args the arguments after {@code certs}
     * @return the exit code
     */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        return new CertsCommand(new Streams(InputStream.nullInputStream(), out, err)).execute(args);
    }

    /** Returns the picocli model, which also generates the man page. */
    static CommandLine of(Streams streams) {
        return new CertsCommand(streams).commandLine();
    }
}
