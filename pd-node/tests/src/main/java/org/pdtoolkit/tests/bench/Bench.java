package org.pdtoolkit.tests.bench;

import org.pdtoolkit.tests.bench.soak.SoakBench;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/** The table of the benchmarks, and the entry point of {@code scripts/bench/run}. */
@Command(
        name = "scripts/bench/run",
        description = "Runs a benchmark. In the results, 'ours' is pd-node and 'theirs' pd-server.",
        subcommands = {
            ReportBench.class,
            CasesBench.class,
            FailoverComparison.class,
            FailoverBench.Faults.class,
            TsoBench.class,
            LoadBench.class,
            SteadyBench.class,
            StartBench.class,
            PdctlBench.class,
            ReconnectBench.class,
            ModuleBenches.Balance.class,
            ModuleBenches.Placement.class,
            PauseBench.class,
            MoveBench.class,
            StabilityBench.class,
            ScaleBench.class,
            ModuleBenches.Storage.class,
            ModuleBenches.Raft.class,
            SoakBench.class
        })
public final class Bench {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Shows this help.")
    private boolean help;

    private Bench() {}

    @Option(
            names = "--base-port",
            paramLabel = "PORT",
            scope = ScopeType.INHERIT,
            description = "The first of the ports to use.")
    void basePort(int port) {
        System.setProperty("test.ports", Integer.toString(port));
    }

    /** Exits with code 1 if the benchmark fails, and with code 2 for invalid arguments. */
    public static void main(String[] arguments) {
        Runtime.getRuntime().addShutdownHook(new Thread(Programs::killAll));
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        CommandLine line =
                new CommandLine(new Bench())
                        .registerConverter(int.class, Bench::positive)
                        .registerConverter(Integer.class, Bench::positive)
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .setUsageHelpWidth(100)
                        .setParameterExceptionHandler((e, arguments) -> {
                            CommandLine failed = e.getCommandLine();
                            String name = failed.getCommandSpec().qualifiedName();
                            failed.getErr().println(name + ": " + e.getMessage() + "; see --help");
                            return 2;
                        });
        for (CommandLine benchmark : line.getSubcommands().values()) {
            benchmark
                    .getCommandSpec()
                    .usageMessage()
                    .showDefaultValues(true)
                    .sortOptions(false)
                    .abbreviateSynopsis(true);
        }
        line.getSubcommands().get("raft").setUnmatchedOptionsArePositionalParams(true);
        return line;
    }

    private static int positive(String value) {
        if (!value.matches("[1-9]\\d{0,8}")) {
            throw new TypeConversionException("expected a positive number, got '" + value + "'");
        }
        return Integer.parseInt(value);
    }
}
