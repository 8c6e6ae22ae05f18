package org.pdtoolkit.server;

import java.util.List;
import java.util.Map;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.config.LoadResult;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.server.observe.Logging;
import org.pdtoolkit.server.settings.FileSettings;

/** Reads the configuration again and takes over what can change while the node runs. */
final class Reloading implements Runnable {
    private static final Logger LOG = LogManager.getLogger(Reloading.class);

    private final String[] args;
    private final Map<String, String> environment;
    private final NodeConfig running;

    /**
     * @param args of the running process
     * @param running what it has started with
     */
    Reloading(String[] args, Map<String, String> environment, NodeConfig running) {
        this.args = args.clone();
        this.environment = environment;
        this.running = running;
    }

    @Override
    public void run() {
        LoadResult result = FileSettings.load(args, environment);
        if (!(result instanceof LoadResult.Start read)) {
            String problems = result instanceof LoadResult.Exit exit ? exit.stderrText() : "";
            LOG.error("configuration not reloaded, the old one holds: {}", problems.strip());
            return;
        }
        Logging.setLevel(read.config().logLevel());
        List<String> waiting = running.fixedKeysThatDiffer(read.config());
        LOG.info(
                "configuration reloaded: log-level={}{}",
                read.config().logLevel(),
                waiting.isEmpty() ? "" : " at-next-start=" + String.join(",", waiting));
    }
}
