package org.pdtoolkit.server;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.DiscoverySettings;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.member.FilesReturnedException;
import org.pdtoolkit.member.MemberRemovedException;
import org.pdtoolkit.member.peer.OpenFiles;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.net.port.ConnectionBudget;
import org.pdtoolkit.net.port.PortLimits;
import org.pdtoolkit.net.tls.NativeCrypto;
import org.pdtoolkit.schedule.region.RegionIndex;
import org.pdtoolkit.server.observe.LogFileException;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.server.start.Standby;
import org.pdtoolkit.server.start.discovery.ClusterFullException;
import org.pdtoolkit.server.systemd.ServiceManager;
import org.pdtoolkit.tools.certs.CertsCommand;
import org.pdtoolkit.tools.simulator.StoresCommand;
import org.pdtoolkit.tools.snapshot.SnapshotCommand;
import org.pdtoolkit.tools.storage.StorageCommand;

/**
 * The pd-node command.
 *
 * <p>If the first argument is {@code storage}, {@code snapshot}, {@code certs} or {@code stores},
 * runs that tool, which has its own exit codes. Otherwise runs a node, with these exit codes: 0
 * after a signal, or after {@code --help} and similar flags; 1 failed to start, or fatal error; 2
 * invalid configuration, and under systemd any failed start that a restart cannot fix; 10
 * unsupported feature; 11 this member was removed from its cluster.
 */
public final class Main {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_REMOVED = 11;

    private static final AtomicBoolean ENDING = new AtomicBoolean();

    private Main() {}

    public static void main(String[] args) {
        try {
            dispatch(args);
        } catch (Throwable e) {
            // Halt, because a shutdown hook would exit with 0 and other threads may be running.
            try {
                StringWriter trace = new StringWriter();
                e.printStackTrace(new PrintWriter(trace));
                Logging.stop(trace + "pd-node: " + StartFailure.of(e).message() + "\n");
            } finally {
                Runtime.getRuntime().halt(EXIT_FAILED);
            }
        }
    }

    private static void dispatch(String[] args) {
        if (args.length > 0 && args[0].equals("storage")) {
            String[] rest = Arrays.copyOfRange(args, 1, args.length);
            System.exit(StorageCommand.run(rest, System.in, System.out, System.err));
            return;
        }
        if (args.length > 0 && args[0].equals("snapshot")) {
            String[] rest = Arrays.copyOfRange(args, 1, args.length);
            System.exit(SnapshotCommand.run(rest, System.in, System.out, System.err));
            return;
        }
        if (args.length > 0 && args[0].equals("certs")) {
            String[] rest = Arrays.copyOfRange(args, 1, args.length);
            System.exit(CertsCommand.run(rest, System.out, System.err));
            return;
        }
        if (args.length > 0 && args[0].equals("stores")) {
            String[] rest = Arrays.copyOfRange(args, 1, args.length);
            System.exit(StoresCommand.run(rest, System.out, System.err));
            return;
        }
        LoadResult loaded = FileSettings.load(args, System.getenv());
        if (loaded instanceof LoadResult.Exit exit) {
            System.out.print(exit.stdoutText());
            System.out.flush();
            System.err.print(exit.stderrText());
            if (exit.refusesStart()) {
                reportFailedStart(String.join("; ", exit.problems()));
            }
            System.exit(exit.code());
            return;
        }
        run(args, (LoadResult.Start) loaded);
    }

    /**
     * Shortens the JVM's DNS cache. By default it keeps an address for 30 s and a failed lookup for
     * 10 s, so a member that restarts with a new IP address would be unreachable for that long.
     * Must be called before the first lookup.
     */
    private static void shortenDnsCache() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "1");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
        }
    }

    private static void run(String[] args, LoadResult.Start start) {
        shortenDnsCache();
        try {
            Logging.start(start.config());
        } catch (LogFileException e) {
            refuse(StartFailure.of(e));
            return;
        }
        Preloader.start();
        Logger log = LogManager.getLogger(Main.class);
        ServiceManager manager = ServiceManager.of(System.getenv());
        AtomicReference<AutoCloseable> node = new AtomicReference<>();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> stop(log, manager, Optional.ofNullable(node.get())), "stop"));
        start.warnings().forEach(warning -> log.warn("configuration: {}", warning));
        ConfigReloader reloader =
                new ConfigReloader(args, System.getenv(), start.config(), node::get);
        manager.onReload(reloader);
        try {
            AutoCloseable started = start(start.config(), manager, reloader);
            node.set(started);
            if (started instanceof ServiceManager.Service member) {
                manager.started(member);
            } else {
                manager.started("proxy");
            }
            if (TlsSettings.listensWithTls(start.config())) {
                TlsSettings.clientPort(start.config())
                        .or(() -> TlsSettings.peers(start.config()))
                        .ifPresent(own -> NativeCrypto.start(start.config().dataDir(), own));
            }
        } catch (Throwable e) {
            StartFailure failure = StartFailure.of(e);
            boolean unexpected = failure.kind() == StartFailure.Kind.INTERNAL || e instanceof Error;
            log.log(unexpected ? Level.ERROR : Level.DEBUG, Logging.EXIT, "start failed", e);
            refuse(failure);
        }
    }

    /**
     * Shuts down on a signal. If startup has not finished, the process exits without cleanup, as in
     * a crash.
     */
    private static void stop(Logger log, ServiceManager manager, Optional<AutoCloseable> node) {
        log.info(Logging.EXIT, "stopping");
        manager.stopping();
        node.ifPresent(Main::close);
        log.info(Logging.EXIT, "stopped");
        manager.stopped();
        // Exit with 0 explicitly; otherwise the JVM exits with 143 after SIGTERM.
        end(0, "");
    }

    /**
     * Starts the node as a member or as a proxy. If the data directory has been used before, the
     * node keeps its earlier role, regardless of the configuration.
     */
    private static AutoCloseable start(
            NodeConfig config, ServiceManager manager, ConfigReloader reloader) {

        Optional<CompletableFuture<RegionIndex>> carried =
                Standby.await(config.dataDir(), manager::waiting);
        EtcdLayout.refuseForeign(config.dataDir());
        boolean wanted = config.proxy().mode() != NodeConfig.ProxyMode.OFF;
        ProxyNode.Usage usage = ProxyNode.usage(config.dataDir());
        boolean proxy =
                switch (usage) {
                    case NONE -> wanted;
                    case MEMBER -> false;
                    case PROXY -> true;
                };
        if (proxy != wanted) {
            LogManager.getLogger(Main.class)
                    .warn(
                            "ignoring the --proxy setting: data directory {} was already"
                                    + " used by a {}, and the node keeps that role",
                            config.dataDir(),
                            proxy ? "proxy" : "member");
        }
        limitConnections(proxy);
        Runnable waiting = () -> manager.waiting("waiting for the other members");
        if (proxy) {
            return waitsForOthers(config)
                    ? ProxyLauncher.startWaiting(config, waiting)
                    : ProxyLauncher.start(config);
        }
        if (usage == ProxyNode.Usage.NONE && waitsForOthers(config)) {
            StartChecks.memberPorts(config);
            StartChecks.storage(config);
            waiting.run();
        }
        try {
            return PdNode.start(
                    config,
                    context -> NodeWiring.of(context, reloader).carrying(carried),
                    Main::fatal);
        } catch (ClusterFullException full) {
            boolean fallsBack =
                    usage == ProxyNode.Usage.NONE
                            && config.discovery().orElseThrow()
                                    instanceof DiscoverySettings.TokenUrl registry
                            && registry.fallBackToProxy();
            if (!fallsBack) {
                throw full;
            }
            LogManager.getLogger(Main.class)
                    .warn(
                            "starting as a proxy because the discovered cluster is full"
                                    + " (see --discovery-fallback): {}",
                            full.getMessage());
            List<String> peers =
                    full.initialMembers().values().stream().flatMap(List::stream).toList();
            return ProxyLauncher.start(config, () -> peers);
        }
    }

    /** A proxy needs a second descriptor for each client. */
    private static void limitConnections(boolean proxy) {
        int connections = OpenFiles.PROCESS.clientConnections() / (proxy ? 2 : 1);
        ConnectionBudget.PROCESS.limit(connections);
        if (connections < PortLimits.defaults().connectionsMax()) {
            LogManager.getLogger(Main.class)
                    .warn(
                            "the limit of {} open files allows only {} client connections; raise it"
                                    + " to 65536 with ulimit -n, or LimitNOFILE in a systemd unit",
                            OpenFiles.PROCESS.limit(),
                            connections);
        }
    }

    /**
     * Returns whether the first start waits, without a time limit, for members that may be started
     * later. A join does not: it needs a running cluster, and fails without one.
     */
    private static boolean waitsForOthers(NodeConfig config) {
        return config.discovery()
                .filter(settings -> !(settings instanceof DiscoverySettings.Srv))
                .isPresent();
    }

    private static void close(AutoCloseable node) {
        try {
            node.close();
        } catch (Exception e) {
            LogManager.getLogger(Main.class).error(Logging.EXIT, "shutdown failed", e);
        }
    }

    /**
     * Reports a failed start and exits. The unit restarts a member after {@link #EXIT_FAILED},
     * which also follows a fatal error, so a permanent failure needs another code there.
     */
    private static void refuse(StartFailure failure) {
        boolean supervised = ServiceManager.of(System.getenv()).supervised();
        reportFailedStart(failure.message());
        end(
                switch (failure.kind()) {
                    case REMOVED -> EXIT_REMOVED;
                    case PERMANENT -> supervised ? LoadResult.EXIT_USAGE : EXIT_FAILED;
                    case RETRIABLE, INTERNAL -> EXIT_FAILED;
                },
                LoadResult.NOT_STARTED + ": " + failure.message() + "\n");
    }

    private static void reportFailedStart(String cause) {
        try {
            ServiceManager.of(System.getenv()).notStarted(cause);
        } catch (LinkageError e) {
            // The installation is broken. The exit code and the journal must still say why.
        }
    }

    /** Logs a fatal error and exits immediately, without cleanup, as in a crash. */
    private static void fatal(Throwable cause) {
        if (!ENDING.compareAndSet(false, true)) {
            return;
        }
        String lastText = "pd-node: stopped: " + cause.getMessage() + "\n";
        if (cause instanceof MemberRemovedException) {
            end(EXIT_REMOVED, lastText);
        } else if (cause instanceof FilesReturnedException) {
            LogManager.getLogger(Main.class).warn(Logging.EXIT, "stopping: {}", cause.getMessage());
            end(EXIT_FAILED, lastText);
        } else {
            LogManager.getLogger(Main.class)
                    .fatal(Logging.EXIT, "stopping the node because of a fatal error", cause);
            end(EXIT_FAILED, lastText);
        }
    }

    private static void end(int code, String lastText) {
        try {
            Logging.stop(lastText);
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }
}
