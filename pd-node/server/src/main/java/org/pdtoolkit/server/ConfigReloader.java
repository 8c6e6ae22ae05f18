package org.pdtoolkit.server;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.api.AdminApi.Reload;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.RoleKeys;
import org.pdtoolkit.config.TlsSettings;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.net.tls.TlsRules;
import org.pdtoolkit.pdapi.http.member.ReloadEndpoints.RejectedException;
import org.pdtoolkit.pdapi.http.member.ReloadEndpoints.Reloader;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.settings.FileSettings;
import org.pdtoolkit.units.TlsFileException;

/**
 * Rereads the configuration and applies the settings that can change at run time: all of them, or
 * none if one is rejected. Thread-safe; reloads run one at a time.
 */
final class ConfigReloader implements Runnable, Reloader {
    private static final Logger LOG = LogManager.getLogger(ConfigReloader.class);

    private final String[] args;
    private final Map<String, String> environment;
    private final NodeConfig running;
    private final Supplier<AutoCloseable> node;

    /**
     * @param args the command line of the running process
     * @param running the configuration that the process started with
     * @param node supplies the running node, or null while it starts
     */
    ConfigReloader(
            String[] args,
            Map<String, String> environment,
            NodeConfig running,
            Supplier<AutoCloseable> node) {
        this.args = args.clone();
        this.environment = environment;
        this.running = running;
        this.node = node;
    }

    /** Reloads on SIGHUP, and logs the result. */
    @Override
    public void run() {
        try {
            apply(false);
        } catch (RejectedException e) {
            logRejection(e);
        }
    }

    /** Does what {@code systemctl reload} does: runs {@code --config-check}, and then reloads. */
    @Override
    public Reload reload(boolean dryRun) {
        String[] check =
                Stream.concat(Stream.of("--config-check"), Stream.of(args)).toArray(String[]::new);
        try {
            if (FileSettings.load(check, environment) instanceof LoadResult.Exit exit
                    && exit.code() != LoadResult.EXIT_OK) {
                throw rejection(exit);
            }
            return apply(dryRun);
        } catch (RejectedException e) {
            if (!dryRun) {
                logRejection(e);
            }
            throw e;
        }
    }

    private synchronized Reload apply(boolean dryRun) {
        LoadResult loaded = FileSettings.load(args, environment);
        if (!(loaded instanceof LoadResult.Start read)) {
            throw rejection((LoadResult.Exit) loaded);
        }
        NodeConfig config = read.config();
        AutoCloseable started = node.get();
        List<String> applied = new ArrayList<>();
        if (started instanceof PdNode member) {
            applied.addAll(member.checkReload(config));
        } else if (started == null && !RoleKeys.grants(config).equals(RoleKeys.grants(running))) {
            throw new RejectedException(
                    "the roles cannot change while the node is starting; reload again later");
        }
        List<String> warnings = warnings(read, !applied.isEmpty());
        if (!Logging.level().equalsIgnoreCase(config.logLevel())) {
            applied.add("log-level");
        }
        // The certificates go first, because only they can still fail.
        if (reloadCertificates(config, dryRun)) {
            applied.add("certificates");
        }
        List<String> waiting = running.changesRequiringRestart(config);
        if (!dryRun) {
            Logging.setLevel(config.logLevel());
            warnings.forEach(warning -> LOG.warn("configuration: {}", warning));
            if (started instanceof PdNode member) {
                member.reload(config);
            }
            LOG.info(
                    "configuration reloaded: log-level={}{}",
                    config.logLevel(),
                    waiting.isEmpty() ? "" : " at-next-start=" + String.join(",", waiting));
        }
        return new Reload(applied, waiting, warnings);
    }

    private List<String> warnings(LoadResult.Start read, boolean rolesChange) {
        List<String> warnings = new ArrayList<>(read.warnings());
        if (rolesChange && RoleKeys.grants(read.config()).isEmpty()) {
            warnings.add("no role is granted any more, so every caller may use every endpoint");
        }
        if (!read.config().clusterSettings().equals(running.clusterSettings())) {
            warnings.add(
                    "the cluster-wide settings in the file changed, but they apply only to a new"
                            + " cluster; use 'pdctl config set'");
        }
        return warnings;
    }

    /** Rereads the TLS files in use, except those whose paths the new configuration changes. */
    private boolean reloadCertificates(NodeConfig config, boolean dryRun) {
        List<TlsFiles> kept = tlsFiles(config).map(files -> files.with(TlsRules.NONE)).toList();
        try {
            return TlsContexts.reload(
                    tlsFiles(running)
                            .filter(files -> kept.contains(files.with(TlsRules.NONE)))
                            .toList(),
                    dryRun);
        } catch (TlsFileException e) {
            throw new RejectedException(e.getMessage());
        }
    }

    private static Stream<TlsFiles> tlsFiles(NodeConfig config) {
        return Stream.of(
                        TlsSettings.clientPort(config),
                        TlsSettings.toClientPorts(config),
                        TlsSettings.peers(config))
                .flatMap(Optional::stream);
    }

    private static RejectedException rejection(LoadResult.Exit exit) {
        return new RejectedException(String.join("; ", exit.problems()));
    }

    private static void logRejection(RejectedException rejection) {
        LOG.error("configuration not reloaded, keeping the old one: {}", rejection.getMessage());
    }
}
