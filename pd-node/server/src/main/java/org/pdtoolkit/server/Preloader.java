package org.pdtoolkit.server;

import io.grpc.LoadBalancerRegistry;
import io.grpc.ManagedChannelRegistry;
import io.grpc.NameResolverRegistry;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.URL;
import java.security.GeneralSecurityException;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarFile;
import javax.crypto.Cipher;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;

/**
 * Loads what the JVM would otherwise look up by its path on first use. By then an upgrade of the
 * package or of the JDK may have replaced that file. An open file stays readable.
 */
final class Preloader {
    private static final Logger LOG = LogManager.getLogger(Preloader.class);

    private Preloader() {}

    /** Loads on another thread, so that the start does not wait. */
    static void start() {
        Thread thread = new Thread(Preloader::run, "preloader");
        thread.setDaemon(true);
        thread.start();
    }

    private static void run() {
        try {
            openJars();
            // ServiceLoader opens a jar by its path each time, so the registries must be filled.
            keep(
                    ManagedChannelRegistry.getDefaultRegistry(),
                    NameResolverRegistry.getDefaultRegistry(),
                    LoadBalancerRegistry.getDefaultRegistry());
            // The JDK's native libraries, time zones and cipher policy.
            keep(
                    ManagementFactory.getOperatingSystemMXBean(),
                    ZoneId.systemDefault().getRules(),
                    Cipher.getMaxAllowedKeyLength("AES"));
        } catch (IOException | GeneralSecurityException | RuntimeException | LinkageError e) {
            LOG.warn(
                    "cannot preload the program's files; restart this node after an upgrade: {}",
                    e.toString());
        }
    }

    /** Opens each jar in the class loader, and in the cache from which resources are read. */
    private static void openJars() throws IOException {
        for (URL manifest :
                Collections.list(
                        Preloader.class.getClassLoader().getResources(JarFile.MANIFEST_NAME))) {
            manifest.openStream().close();
        }
    }

    private static void keep(Object... loaded) {
        LOG.trace("preloaded: {}", List.of(loaded));
    }
}
