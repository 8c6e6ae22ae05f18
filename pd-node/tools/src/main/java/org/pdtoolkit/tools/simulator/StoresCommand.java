package org.pdtoolkit.tools.simulator;

import io.grpc.StatusRuntimeException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor.DiscardPolicy;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.net.grpc.MemberChannels;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** {@code pd-node stores}. */
@Command(
        name = "pd-node stores",
        sortOptions = false,
        description = {
            "Runs simulated stores: they hold regions without data, report them to a PD, grow,"
                    + " split, merge, and do what PD says. Any PD will do.",
            "A store stops, as if its machine had lost power, while the file DIR/store-N.stopped"
                    + " is there."
        },
        footer = "Example: pd-node stores --pd http://127.0.0.1:2379 --stores 4 --regions 100")
public final class StoresCommand implements Runnable {
    private static final long TICK_MILLIS = 100;
    private static final long TELL_MILLIS = 10_000;
    private static final long RECONNECT_MILLIS = 500;
    private static final int EXIT_FAILED = 1;
    private static final long CAPACITY_MIB = 100L << 10;

    @Option(
            names = "--pd",
            split = ",",
            paramLabel = "URL",
            defaultValue = "http://127.0.0.1:2379",
            description = "Client URLs of the PD (${DEFAULT-VALUE}).")
    private List<String> urls;

    @Option(names = "--stores", defaultValue = "3", description = "How many (${DEFAULT-VALUE}).")
    private int stores;

    @Option(
            names = "--regions",
            defaultValue = "30",
            description = "Regions of a new cluster (${DEFAULT-VALUE}).")
    private int regions;

    @Option(
            names = "--replicas",
            defaultValue = "3",
            description = "Peers a region has at first (${DEFAULT-VALUE}).")
    private int replicas;

    @Option(
            names = "--region-mib",
            defaultValue = "64",
            description = "Size of a region at first (${DEFAULT-VALUE}).")
    private double regionMib;

    @Option(
            names = "--split-mib",
            defaultValue = "96",
            description = "A region beyond this size splits (${DEFAULT-VALUE}).")
    private double splitMib;

    @Option(
            names = "--write-mib",
            defaultValue = "1",
            description = "MiB written in a second, over all regions (${DEFAULT-VALUE}).")
    private double writeMib;

    @Option(
            names = "--capacity-gib",
            description = "Size of each store (100, or twice what its regions take at first).")
    private Long capacityGib;

    @Option(names = "--zones", description = "Labels the stores with this many zones in turn.")
    private int zones;

    @Option(
            names = "--empty",
            paramLabel = "N",
            description = "The last N stores hold nothing at first.")
    private int empty;

    @Option(names = "--leaders-on-first", description = "Store 1 leads every region at first.")
    private boolean leadersOnFirst;

    @Option(names = "--slow", paramLabel = "STORE", description = "This store says it is slow.")
    private int slow;

    @Option(
            names = "--heartbeat",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Between two heartbeats of a store (${DEFAULT-VALUE}).")
    private int heartbeatSeconds;

    @Option(names = "--dir", paramLabel = "DIR", description = "Where stores are stopped.")
    private Path dir;

    @Option(
            names = "--until-quiet",
            paramLabel = "SECONDS",
            description =
                    "Ends when PD has changed nothing for so long, and prints what it took as one"
                            + " line of JSON.")
    private int untilQuiet;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Print this text and exit.")
    private boolean help;

    @CommandLine.Spec private CommandLine.Model.CommandSpec spec;

    private final PrintStream out;

    private StoresCommand(PrintStream out) {
        this.out = out;
    }

    /**
     * Runs the stores until they are told to stop.
     *
     * @param args the words after {@code stores}
     * @return the exit code: 0 fine, 1 PD refused or something else failed, 2 wrong arguments
     */
    public static int run(String[] args, PrintStream out, PrintStream err) {
        CommandLine line = new CommandLine(new StoresCommand(out));
        line.setExecutionExceptionHandler(
                (failure, command, parsed) -> {
                    err.println("pd-node stores: " + message(failure));
                    return EXIT_FAILED;
                });
        return line.execute(args);
    }

    private static String message(Exception failure) {
        if (failure instanceof StatusRuntimeException call) {
            return "PD did not do what it was asked: " + call.getStatus();
        }
        return failure instanceof StoresException
                ? failure.getMessage()
                : "internal error, please report it: " + failure;
    }

    @Override
    public void run() {
        check(stores >= 1 && stores <= 1_000, "--stores takes 1 to 1000");
        check(regions >= 1 && regions <= 1_000_000, "--regions takes 1 to 1000000");
        check(replicas >= 1, "--replicas takes 1 or more");
        check(heartbeatSeconds >= 1, "--heartbeat takes 1 or more");
        check(regionMib >= 0 && splitMib > 0 && writeMib >= 0, "sizes are not negative");
        check(empty >= 0 && stores - empty >= 1, "--empty must leave a store that holds regions");
        check(
                !leadersOnFirst || stores - empty >= 2,
                "--leaders-on-first needs a second store that holds regions");
        // What PD still answers at the end is passed over.
        ScheduledExecutorService thread =
                new ScheduledThreadPoolExecutor(
                        1, task -> new Thread(task, "stores"), new DiscardPolicy());
        try (PdSession pd =
                new PdSession(urls, new MemberChannels(Optional.empty()), thread::execute)) {
            Run run = new Run(pd);
            thread.scheduleWithFixedDelay(run::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS).get();
        } catch (ExecutionException ended) {
            if (!(ended.getCause() instanceof Quiet)) {
                throw ended.getCause() instanceof RuntimeException cause
                        ? cause
                        : new IllegalStateException(ended.getCause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            thread.shutdownNow();
        }
    }

    private void check(boolean fine, String otherwise) {
        if (!fine) {
            throw new ParameterException(spec.commandLine(), otherwise);
        }
    }

    /** Ends the run: PD has nothing more to do. */
    private static final class Quiet extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** One run, on the thread of the stores. */
    private final class Run {
        private final PdSession pd;
        private final World world;
        private Founding founding;

        /** PD has heard of all of them. What the stores are up to begins, and so does the clock. */
        private boolean known;

        private long began;
        private long nextBeat;
        private long nextTell;
        private long nextConnect;
        private String told = "";

        Run(PdSession pd) {
            this.pd = pd;
            world = new World(new World.Load(splitMib, writeMib), pd);
            pd.serve(world);
        }

        void tick() {
            long now = PdSession.millis();
            if (!pd.connected()) {
                if (now < nextConnect) {
                    return;
                }
                nextConnect = now + RECONNECT_MILLIS;
                pd.connect();
                if (!pd.connected()) {
                    return;
                }
                begin();
            }
            if (now >= nextBeat) {
                nextBeat = now + heartbeatSeconds * 1_000L;
                pd.reportStores();
            }
            if (now >= nextTell) {
                nextTell = now + TELL_MILLIS;
                tell();
            }
            if (known) {
                stopAndStart(now);
            }
            world.tick(now);
            if (!known && world.allReported()) {
                known = true;
                began = now;
                world.tally.changedAt = now;
                if (untilQuiet == 0) {
                    // scripts/playground waits for these words.
                    out.println("all " + world.stores().size() + " stores have joined");
                }
            }
            long busyUntil = Math.max(world.tally.changedAt, world.tally.unheardAt);
            if (untilQuiet > 0 && known && now - busyUntil > untilQuiet * 1_000L) {
                out.println(summary());
                throw new Quiet();
            }
        }

        private void begin() {
            if (founding == null) {
                Founding first =
                        new Founding(
                                pd,
                                new Founding.Plan(
                                        stores,
                                        regions,
                                        replicas,
                                        regionMib,
                                        capacityMib(),
                                        zones,
                                        empty,
                                        leadersOnFirst,
                                        slow));
                first.into(world);
                founding = first;
            }
            pd.reportStores();
            world.reportAll();
        }

        /** Stores that are full from the beginning would leave PD nothing to do. */
        private long capacityMib() {
            long needed = (long) (2.0 * regions * replicas * regionMib / stores);
            return capacityGib != null ? capacityGib << 10 : Math.max(CAPACITY_MIB, needed);
        }

        private void stopAndStart(long now) {
            if (dir == null) {
                return;
            }
            for (SimStore store : world.stores()) {
                boolean stopped = Files.exists(dir.resolve("store-" + store.number + ".stopped"));
                if (stopped && store.alive()) {
                    store.stoppedAt = now;
                    pd.forget(store.id);
                    out.println("store " + store.number + " has stopped");
                } else if (!stopped && !store.alive() && pd.connected()) {
                    start(store);
                }
            }
        }

        /** Without PD a store does not start; it is tried again at the next tick. */
        private void start(SimStore store) {
            try {
                out.println("store " + store.number + " " + founding.restart(world, store));
            } catch (StatusRuntimeException noAnswer) {
                pd.disconnect();
            }
        }

        private void tell() {
            String tally = world.regions().size() + " regions, " + world.tally;
            if (untilQuiet == 0 && !tally.equals(told)) {
                told = tally;
                out.println(tally);
            }
        }

        private String summary() {
            Tally tally = world.tally;
            return String.format(
                    Locale.ROOT,
                    "{\"seconds\":%.1f,\"regions\":%d,\"commands\":%d,\"leaders_moved\":%d,"
                            + "\"peers_added\":%d,\"peers_removed\":%d,\"splits\":%d,"
                            + "\"merges\":%d,\"stores\":%s}",
                    (tally.changedAt - began) / 1_000.0,
                    world.regions().size(),
                    tally.commands,
                    tally.leadersMoved,
                    tally.peersAdded,
                    tally.peersRemoved,
                    tally.splits,
                    tally.merges,
                    world.shares());
        }
    }
}
