package org.pdtoolkit.server;

import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.DiscoverySettings;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.member.MemberRemovedException;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.NodeStartException;
import org.pdtoolkit.net.port.PortException;
import org.pdtoolkit.net.tls.TlsFileException;
import org.pdtoolkit.server.observe.LogFileException;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.proxy.ProxyNode;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.server.start.discovery.ClusterFullException;
import org.pdtoolkit.server.systemd.ServiceManager;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.tools.simulator.StoresCommand;
import org.pdtoolkit.tools.snapshot.SnapshotCommand;
import org.pdtoolkit.tools.storage.StorageCommand;

/**
 * The pd-node command.
 *
 * <p>With {@code storage} or {@code snapshot} as its first word, an offline tool ({@link
 * StorageCommand}, {@link SnapshotCommand}), which has exit codes of its own. Otherwise it runs a
 * node. Exit codes: 0 stopped by a signal, or help and the like; 1 could not start or had to stop;
 * 2 bad configuration; 10 asks for what does not exist yet; 11 this member was removed from its
 * cluster.
 */
public final class Main {
    private static final int EXIT_FAILED = 1;
    private static final int EXIT_REMOVED = 11;

    private static final AtomicBoolean ENDING = new AtomicBoolean();

    private Main() {}

    public static void main(String[] args) {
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
            System.exit(exit.code());
            return;
        }
        run(args, (LoadResult.Start) loaded);
    }

    /**
     * Java keeps the address of a name for 30 s and a missing one for 10 s: a member that is back
     * under a new address would be missed for as long. To be called before the first name.
     */
    private static void forgetAddressesSoon() {
        if (Security.getProperty("networkaddress.cache.ttl") == null) {
            Security.setProperty("networkaddress.cache.ttl", "1");
            Security.setProperty("networkaddress.cache.negative.ttl", "1");
        }
    }

    private static void run(String[] args, LoadResult.Start start) {
        forgetAddressesSoon();
        try {
            Logging.start(start.config());
        } catch (LogFileException e) {
            refuse(e.getMessage());
            return;
        }
        Logger log = LogManager.getLogger(Main.class);
        start.warnings().forEach(warning -> log.warn("configuration: {}", warning));
        ServiceManager manager = ServiceManager.of(System.getenv());
        AtomicReference<AutoCloseable> node = new AtomicReference<>();
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(
                                () -> stop(log, manager, Optional.ofNullable(node.get())), "stop"));
        manager.onReload(new Reloading(args, System.getenv(), start.config()));
        try {
            AutoCloseable started = start(start.config(), manager);
            node.set(started);
            if (started instanceof ServiceManager.Service member) {
                manager.started(member);
            } else {
                manager.started("passes requests on to the members");
            }
        } catch (NodeStartException | PortException | StorageException | TlsFileException e) {
            log.debug("start failed", e);
            refuse(e.getMessage());
            return;
        } catch (MemberRemovedException e) {
            System.err.println("pd-node: not started: " + e.getMessage());
            end(EXIT_REMOVED);
            return;
        } catch (RuntimeException e) {
            log.error("start failed", e);
            refuse("internal error, please report it with the log: " + e);
            return;
        }
    }

    /**
     * A node that is still being started, which can take long, is left as a crash would leave it.
     */
    private static void stop(Logger log, ServiceManager manager, Optional<AutoCloseable> node) {
        log.info("stopping");
        manager.stopping();
        node.ifPresent(Main::close);
        log.info("stopped");
        // A JVM that is told to stop would answer 143 otherwise.
        end(0);
    }

    /** A data directory that has been used stays what it is, whatever the configuration says. */
    private static AutoCloseable start(NodeConfig config, ServiceManager manager) {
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
                            "{} has been used by a {}, so --proxy does not count",
                            config.dataDir(),
                            proxy ? "proxy" : "member");
        }
        if (usage == ProxyNode.Usage.NONE && needsOthers(config)) {
            manager.waiting("looks for the other members");
        }
        if (proxy) {
            return ProxyNodes.start(config);
        }
        try {
            return PdNode.start(config, Main::fatal);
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
                            "going on as a proxy, as --discovery-fallback says: {}",
                            full.getMessage());
            List<String> peers = full.founders().values().stream().flatMap(List::stream).toList();
            return ProxyNodes.start(config, () -> peers);
        }
    }

    /** Whether the first start takes as long as others let it wait. */
    private static boolean needsOthers(NodeConfig config) {
        return config.discovery().isPresent()
                || config.join().isPresent()
                || config.initialClusterState().equals("existing");
    }

    private static void close(AutoCloseable node) {
        try {
            node.close();
        } catch (Exception e) {
            LogManager.getLogger(Main.class).error("not stopped cleanly", e);
        }
    }

    private static void refuse(String reason) {
        System.err.println("pd-node: not started: " + reason);
        end(EXIT_FAILED);
    }

    /** The node cannot go on: say why and end at once; the disk is as a crash would leave it. */
    private static void fatal(Throwable cause) {
        if (!ENDING.compareAndSet(false, true)) {
            return;
        }
        if (cause instanceof MemberRemovedException) {
            System.err.println("pd-node: stopped: " + cause.getMessage());
            end(EXIT_REMOVED);
        } else {
            LogManager.getLogger(Main.class).fatal("the node must stop", cause);
            System.err.println("pd-node: stopped: " + cause.getMessage());
            end(EXIT_FAILED);
        }
    }

    private static void end(int code) {
        Logging.stop();
        Runtime.getRuntime().halt(code);
    }
}
