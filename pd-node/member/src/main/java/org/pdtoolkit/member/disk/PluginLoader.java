package org.pdtoolkit.member.disk;

import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.regex.Pattern;
import org.pdtoolkit.storage.StorageProvider;

/**
 * Loads the classes of one storage plugin. A plugin sees the JDK, the storage SPI and its own jars,
 * as it does in the compatibility kit. Its libraries cannot conflict with the node's.
 */
final class PluginLoader extends URLClassLoader {
    private static final Pattern SPI =
            Pattern.compile("org\\.pdtoolkit\\.(bytes|storage|storage\\.support)\\.[^.]+");

    static {
        registerAsParallelCapable();
    }

    PluginLoader(List<Path> jars) {
        super(
                jars.stream().map(PluginLoader::url).toArray(URL[]::new),
                ClassLoader.getPlatformClassLoader());
    }

    private static URL url(Path jar) {
        try {
            return jar.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Registers the JDBC drivers of the jars. DriverManager searches only the class path. */
    void registerDrivers() {
        try {
            // A driver registers itself when its class is initialized.
            ServiceLoader.load(Driver.class, this).forEach(driver -> {});
        } catch (ServiceConfigurationError | LinkageError e) {
            // The driver may belong to another plugin. A backend that needs it fails to open.
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return SPI.matcher(name).matches()
                ? StorageProvider.class.getClassLoader().loadClass(name)
                : super.findClass(name);
    }
}
