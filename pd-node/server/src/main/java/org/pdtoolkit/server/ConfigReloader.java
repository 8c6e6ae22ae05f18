package org.pdtoolkit.server;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.config.RoleKeys;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.settings.FileSettings;

/** Rereads the configuration and applies the settings that can change at run time. */
final class ConfigReloader implements Runnable {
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

    @Override
    public void run() {
        LoadResult result = FileSettings.load(args, environment);
        if (!(result instanceof LoadResult.Start read)) {
            String problems = result instanceof LoadResult.Exit exit ? exit.stderrText() : "";
            LOG.error("configuration not reloaded, keeping the old one: {}", problems.strip());
            return;
        }
        Logging.setLevel(read.config().logLevel());
        read.warnings().forEach(warning -> LOG.warn("configuration: {}", warning));
        if (node.get() instanceof PdNode member) {
            member.reload(read.config());
        } else if (node.get() == null
                && !RoleKeys.grants(read.config()).equals(RoleKeys.grants(running))) {
            LOG.warn("roles not reloaded, because the node is still starting: reload again later");
        }
        List<String> waiting = running.changesRequiringRestart(read.config());
        LOG.info(
                "configuration reloaded: log-level={}{}",
                read.config().logLevel(),
                waiting.isEmpty() ? "" : " at-next-start=" + String.join(",", waiting));
    }
}
