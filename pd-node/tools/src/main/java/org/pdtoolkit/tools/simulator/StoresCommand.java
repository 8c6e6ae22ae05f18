package org.pdtoolkit.tools.simulator;

import io.grpc.StatusRuntimeException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.units.TlsFileException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The {@code pd-node stores} command, which runs the store simulator. */
@Command(
        name = "pd-node stores",
        sortOptions = false,
        description = {
            "Runs simulated TiKV stores against pd-node or pd-server. Their regions hold"
                    + " no data, but they send heartbeats, grow, split, merge, and execute PD's"
                    + " commands. Like TiKV, they exit if the GC safe point decreases.",
            "To simulate a power failure of store N, create the file DIR/store-N.stopped."
                    + " Delete the file to start the store again. To restart the store in one"
                    + " step, create store-N.restart. Likewise, store-N.slow makes the store"
                    + " report a slow disk, and store-N.full a full one. store-N.stalled hangs its"
                    + " Raft loop: its peers stop, and it sends substitute heartbeats for five"
                    + " minutes.",
            "While DIR/hibernate exists, a region without writes reports only every six minutes,"
                    + " and after its store has reconnected.",
            "To add 8 MiB/s of writes or reads to one region, write its position in the key"
                    + " space, from 0 to 1, to DIR/hot-write or DIR/hot-read."
        },
        footer = "Example: pd-node stores --pd http://127.0.0.1:2379 --stores 4 --regions 100")
public final class StoresCommand implements Runnable {
    private static final int EXIT_FAILED = 1;
    private static final long CAPACITY_MIB = 100L << 10;

    @Option(
            names = "--pd",
            split = ",",
            paramLabel = "URL",
            defaultValue = "http://127.0.0.1:2379",
            description = "Client URLs of PD (default: ${DEFAULT-VALUE}).")
    private List<String> urls;

    @Option(
            names = "--cacert",
            paramLabel = "FILE",
            description = "CA certificates for https URLs.")
    private Path caCert;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Client certificate of the stores.")
    private Path cert;

    @Option(names = "--key", paramLabel = "FILE", description = "Private key of --cert.")
    private Path key;

    @Option(
            names = "--stores",
            defaultValue = "3",
            description = "Number of TiKV stores (default: ${DEFAULT-VALUE}).")
    private int stores;

    @Option(
            names = "--tiflash",
            paramLabel = "N",
            description =
                    "Number of additional TiFlash stores. They hold up to two learners of each"
                            + " region, or with --workload tidb of the rows of shop.orders.")
    private int tiflash;

    @Option(
            names = "--tiflash-start",
            paramLabel = "SECONDS",
            defaultValue = "" + SimTiflash.START_SECONDS,
            description =
                    "Time from the start of a TiFlash store until its status page says Running"
                            + " (default: ${DEFAULT-VALUE}).")
    private int tiflashStartSeconds;

    @Option(
            names = "--regions",
            defaultValue = "30",
            description = "Number of regions in a new cluster (default: ${DEFAULT-VALUE}).")
    private int regions;

    @Option(
            names = "--replicas",
            defaultValue = "3",
            description = "Initial number of replicas per region (default: ${DEFAULT-VALUE}).")
    private int replicas;

    @Option(
            names = "--region-mib",
            defaultValue = "64",
            description = "Initial region size in MiB (default: ${DEFAULT-VALUE}).")
    private double regionMib;

    @Option(
            names = "--split-mib",
            defaultValue = "96",
            description =
                    "Region size in MiB above which a region splits (default: ${DEFAULT-VALUE}).")
    private double splitMib;

    @Option(
            names = "--write-mib",
            defaultValue = "1",
            description = "Total write rate over all regions in MiB/s (default: ${DEFAULT-VALUE}).")
    private double writeMib;

    @Option(
            names = "--workload",
            paramLabel = "NAME",
            defaultValue = "uniform",
            description =
                    "uniform, or tidb for TiDB tables with moving hot spots and, without TLS,"
                            + " a loopback status port with their names"
                            + " (default: ${DEFAULT-VALUE}).")
    private String workload;

    @Option(
            names = "--capacity-gib",
            description =
                    "Capacity of each store in GiB (default: 100, or twice its initial"
                            + " data if that is more).")
    private Long capacityGib;

    @Option(
            names = "--zones",
            description = "Number of zone labels, assigned to the stores round-robin.")
    private int zones;

    @Option(
            names = "--empty",
            paramLabel = "N",
            description = "Start the last N stores without regions.")
    private int empty;

    @Option(names = "--leaders-on-first", description = "Start with all region leaders on store 1.")
    private boolean leadersOnFirst;

    @Option(
            names = "--slow",
            paramLabel = "STORE",
            description = "Make this store (1 to --stores) report itself as slow.")
    private int slow;

    @Option(
            names = "--heartbeat",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description =
                    "Interval of store heartbeats and GC safe point requests"
                            + " (default: ${DEFAULT-VALUE}).")
    private int heartbeatSeconds;

    @Option(
            names = "--region-heartbeat",
            paramLabel = "SECONDS",
            defaultValue = "" + SimCluster.REGION_HEARTBEAT_SECONDS,
            description =
                    "Heartbeat interval of an unchanged region, and the delay of its first"
                            + " heartbeat to a new PD leader (default: ${DEFAULT-VALUE}).")
    private int regionHeartbeatSeconds;

    @Option(
            names = "--down-after",
            paramLabel = "SECONDS",
            defaultValue = "" + SimCluster.DOWN_AFTER_SECONDS,
            description =
                    "Time after which leaders report the peers of a stopped store as down"
                            + " (default: ${DEFAULT-VALUE}; TiKV takes 600).")
    private int downAfterSeconds;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory to watch for store-N.*, hot-* and hibernate files.")
    private Path dir;

    @Option(
            names = "--until-quiet",
            paramLabel = "SECONDS",
            description =
                    "Exit once PD has made no scheduling change for this many seconds,"
                            + " and print statistics as one line of JSON.")
    private int untilQuiet;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this help and exit.")
    private boolean help;

    @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

    private final PrintStream out;

    StoresCommand(PrintStream out) {
        this.out = out;
    }

    /**
     * Runs the simulator until the process is stopped or {@code --until-quiet} ends it.
     *
     * @param args the arguments after {@code stores}
     * @return the exit code: 0 for success, 1 for a failure, 2 for invalid arguments
     */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        CommandLine line = new CommandLine(new StoresCommand(out));
        line.setErr(new PrintWriter(err, true));
        line.setExecutionExceptionHandler((failure, command, parsed) -> {
            err.println("pd-node stores: " + message(failure));
            return EXIT_FAILED;
        });
        return line.execute(args);
    }

    private static String message(Exception failure) {
        if (failure instanceof StatusRuntimeException call) {
            return "request to PD failed: " + call.getStatus();
        }
        return failure instanceof StoresException
                ? failure.getMessage()
                : "internal error, please report it: " + failure;
    }

    private void checkOptions() {
        check(
                tiflash >= 0 && tiflash <= 100,
                "invalid --tiflash " + tiflash + ": expected 0 to 100");
        check(
                tiflashStartSeconds >= 0,
                "invalid --tiflash-start " + tiflashStartSeconds + ": expected at least 0");
        check(
                stores >= 1 && stores <= 1_000,
                "invalid --stores " + stores + ": expected 1 to 1000");
        check(
                regions >= 1 && regions <= 1_000_000,
                "invalid --regions " + regions + ": expected 1 to 1000000");
        check(replicas >= 1, "invalid --replicas " + replicas + ": expected at least 1");
        check(
                heartbeatSeconds >= 1,
                "invalid --heartbeat " + heartbeatSeconds + ": expected at least 1");
        check(
                regionHeartbeatSeconds >= 1,
                "invalid --region-heartbeat " + regionHeartbeatSeconds + ": expected at least 1");
        check(
                downAfterSeconds >= 1,
                "invalid --down-after " + downAfterSeconds + ": expected at least 1");
        check(
                workload.equals("uniform") || workload.equals("tidb"),
                "invalid --workload '" + workload + "': expected uniform or tidb");
        check(zones >= 0, "invalid --zones " + zones + ": expected at least 0");
        check(
                regionMib >= 0 && splitMib > 0 && writeMib >= 0,
                "--split-mib must be positive; --region-mib and --write-mib must not be negative");
        check(
                empty >= 0 && stores - empty >= 1,
                "invalid --empty " + empty + ": expected at least 0 and less than --stores");
        check(
                !leadersOnFirst || stores - empty >= 2,
                "--leaders-on-first requires at least two stores that start with regions");
    }

    StoreSimulator simulator() {
        ClusterBootstrap.Plan plan =
                new ClusterBootstrap.Plan(
                        stores,
                        regions,
                        replicas,
                        regionMib,
                        capacityMib(),
                        zones,
                        empty,
                        leadersOnFirst,
                        slow,
                        workload.equals("tidb") ? KeyFormat.TIDB : KeyFormat.DECIMAL,
                        tiflash,
                        tiflashStartSeconds);
        SimCluster.Load load =
                new SimCluster.Load(splitMib, writeMib, regionHeartbeatSeconds, downAfterSeconds);
        StoreSimulator.Options options =
                new StoreSimulator.Options(plan, load, heartbeatSeconds, dir, untilQuiet);
        return new StoreSimulator(urls, tls(), options, out);
    }

    @Override
    public void run() {
        checkOptions();
        // pdctl expects TLS from the TiDB of a cluster with TLS, which the simulated one lacks.
        boolean named = workload.equals("tidb") && tls().isEmpty();
        SimTidb tidb = named ? new SimTidb(urls, SimSchema.WORKLOAD) : null;
        try (tidb;
                StoreSimulator simulator = simulator()) {
            simulator.start();
            simulator.await();
        }
    }

    private Optional<TlsFiles> tls() {
        if (caCert == null && cert == null && key == null) {
            return Optional.empty();
        }
        check(cert != null && key != null, "TLS requires both --cert and --key");
        TlsFiles files = new TlsFiles(cert, key, Optional.ofNullable(caCert));
        try {
            TlsContexts.check(files);
        } catch (TlsFileException e) {
            throw new ParameterException(
                    spec.commandLine(), FileAccess.explain(e).orElse(e.getMessage()), e);
        }
        return Optional.of(files);
    }

    private void check(boolean fine, String otherwise) {
        if (!fine) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    /**
     * Returns the capacity per store. The default leaves free space, because PD cannot move regions
     * to full stores.
     */
    private long capacityMib() {
        long needed = (long) (2.0 * regions * replicas * regionMib / stores);
        return capacityGib != null ? capacityGib << 10 : Math.max(CAPACITY_MIB, needed);
    }
}
