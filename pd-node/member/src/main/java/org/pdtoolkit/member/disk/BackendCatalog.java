package org.pdtoolkit.member.disk;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * Finds the storage backends on the class path and in the plugin directory, and records why a jar
 * was not loaded. Reads the services files itself, because {@link java.util.ServiceLoader} cannot
 * name the jar of a failure.
 *
 * <p>Thread-safe.
 */
public final class BackendCatalog {
    /** The file in which a jar names its providers. */
    public static final String SERVICES = "META-INF/services/" + StorageProvider.class.getName();

    /** The system property in which the launcher passes the plugin directory. */
    private static final String PLUGIN_DIRECTORY = "pd.plugin.dir";

    /** The backends that were found. An upgrade may since have replaced their jars. */
    private static final Map<String, StorageProvider> FOUND = new ConcurrentHashMap<>();

    private static List<Entry> installed;

    /**
     * A backend, a problem, or with neither, a library.
     *
     * @param source the jar or directory
     * @param name the name of the backend, or an empty string if it is unknown
     * @param provider the backend, if it is usable
     * @param problem why the backend or the jar was not loaded, and what to do
     */
    public record Entry(
            Path source,
            String name,
            Optional<StorageProvider> provider,
            Optional<String> problem) {
        static Entry failed(Path source, String problem) {
            return new Entry(source, "", Optional.empty(), Optional.of(problem));
        }

        /** Returns this entry as one that was not loaded. */
        public Entry reject(String reason) {
            return new Entry(source, name, Optional.empty(), Optional.of(reason));
        }
    }

    private BackendCatalog() {}

    /** Returns the plugin directory, which need not exist, or empty without the launcher. */
    public static Optional<Path> pluginDirectory() {
        return Optional.ofNullable(System.getProperty(PLUGIN_DIRECTORY)).map(Path::of);
    }

    /**
     * Returns the usable backend with this name. The search ends at the first match, so a member
     * with a built-in backend runs no code of any other jar.
     */
    static Optional<StorageProvider> find(String name) {
        return Optional.ofNullable(
                FOUND.computeIfAbsent(name, absent -> search(name).orElse(null)));
    }

    private static Optional<StorageProvider> search(String name) {
        for (Path source : classPath()) {
            for (Entry entry : declaredIn(source, BackendCatalog.class.getClassLoader())) {
                if (entry.name().equals(name) && entry.provider().isPresent()) {
                    return entry.provider();
                }
            }
        }
        return installed().stream()
                .filter(entry -> entry.name().equals(name))
                .flatMap(entry -> entry.provider().stream())
                .findFirst();
    }

    /**
     * Returns the entries of the class path and then those of the plugin directory. Loads them only
     * once, because a native library can belong to only one class loader.
     */
    public static synchronized List<Entry> installed() {
        if (installed == null) {
            installed = scan(pluginDirectory());
        }
        return installed;
    }

    /** Returns the entries of the class path and then those of a plugin directory. */
    public static List<Entry> scan(Optional<Path> directory) {
        List<Entry> entries = new ArrayList<>();
        List<Path> declaring = classPath();
        for (Path source : declaring) {
            for (Entry entry : declaredIn(source, BackendCatalog.class.getClassLoader())) {
                entries.add(rejectDuplicate(entry, entries));
            }
        }
        for (Path source : extraClassPath()) {
            if (!declaring.contains(source) && !Files.isDirectory(source)) {
                entries.add(undeclared(source, BackendCatalog.class.getClassLoader()));
            }
        }
        List<Entry> builtIn = List.copyOf(entries);
        if (directory.isPresent() && !Files.notExists(directory.get())) {
            try (Stream<Path> files = Files.list(directory.get())) {
                load(files.filter(file -> file.toString().endsWith(".jar")).sorted().toList())
                        .forEach(entry -> entries.add(rejectDuplicate(entry, builtIn)));
            } catch (IOException e) {
                entries.add(Entry.failed(directory.get(), unreadable(e)));
            }
        }
        return List.copyOf(entries);
    }

    /**
     * Loads jars as plugins. Each jar with a services file gets its own class loader, which also
     * has all jars without one. If two declare the same name, neither is usable.
     */
    public static List<Entry> load(List<Path> jars) {
        List<Path> libraries = jars.stream().filter(jar -> !hasServices(jar)).toList();
        List<Entry> entries = new ArrayList<>();
        for (Path jar : jars) {
            PluginLoader loader =
                    new PluginLoader(Stream.concat(Stream.of(jar), libraries.stream()).toList());
            if (libraries.contains(jar)) {
                entries.add(undeclared(jar, loader));
            } else {
                entries.addAll(declaredIn(jar, loader));
                loader.registerDrivers();
            }
        }
        return entries.stream().map(entry -> rejectDuplicate(entry, entries)).toList();
    }

    private static Entry rejectDuplicate(Entry entry, List<Entry> others) {
        for (Entry other : others) {
            if (!other.equals(entry)
                    && other.name().equals(entry.name())
                    && other.provider().isPresent()
                    && entry.provider().isPresent()) {
                return entry.reject(
                        "duplicate name: %s also has a backend \"%s\". Remove or rename one of them"
                                .formatted(other.source(), entry.name()));
            }
        }
        return entry;
    }

    /** Returns the jars and directories of the class path that have a services file, in order. */
    private static List<Path> classPath() {
        List<Path> sources = new ArrayList<>();
        try {
            for (URL url :
                    Collections.list(
                            BackendCatalog.class.getClassLoader().getResources(SERVICES))) {
                String file = url.toString().replaceFirst("^jar:", "");
                file = file.substring(0, file.length() - SERVICES.length()).replaceFirst("!/$", "");
                sources.add(realPath(Path.of(URI.create(file))));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot search the class path", e);
        }
        return sources.stream().distinct().toList();
    }

    /** Returns the entries of {@code PD_NODE_CLASS_PATH}, which follow the node's own jars. */
    private static List<Path> extraClassPath() {
        if (pluginDirectory().isEmpty()) {
            return List.of();
        }
        List<Path> paths =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .map(Path::of)
                        .toList();
        return paths.stream()
                .dropWhile(path -> Objects.equals(path.getParent(), paths.get(0).getParent()))
                .map(BackendCatalog::realPath)
                .toList();
    }

    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            return path; // Reading the path reports the problem.
        }
    }

    private static boolean hasServices(Path jar) {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.getEntry(SERVICES) != null;
        } catch (IOException e) {
            return false; // undeclared() reports the problem.
        }
    }

    /** Loads the providers that the services file of a jar or directory names. */
    private static List<Entry> declaredIn(Path source, ClassLoader loader) {
        String text;
        try {
            if (Files.isDirectory(source)) {
                text = Files.readString(source.resolve(SERVICES));
            } else {
                try (ZipFile zip = new ZipFile(source.toFile())) {
                    text = new String(read(zip, zip.getEntry(SERVICES)), StandardCharsets.UTF_8);
                }
            }
        } catch (IOException e) {
            return List.of(Entry.failed(source, unreadable(e)));
        }
        List<Entry> entries =
                text.lines()
                        .map(line -> line.replaceFirst("#.*", "").strip())
                        .filter(line -> !line.isEmpty())
                        .distinct()
                        .map(className -> instantiate(source, className, loader))
                        .toList();
        return entries.isEmpty()
                ? List.of(Entry.failed(source, SERVICES + " is empty. Add the provider's class"))
                : entries;
    }

    private static byte[] read(ZipFile zip, ZipEntry entry) throws IOException {
        try (InputStream in = zip.getInputStream(entry)) {
            return in.readAllBytes();
        }
    }

    private static Entry instantiate(Path source, String className, ClassLoader loader) {
        try {
            Class<?> type = Class.forName(className, false, loader);
            if (!StorageProvider.class.isAssignableFrom(type)) {
                return Entry.failed(
                        source,
                        className + " does not implement StorageProvider. Correct " + SERVICES);
            }
            return validate(source, (StorageProvider) type.getConstructor().newInstance());
        } catch (ClassNotFoundException e) {
            return Entry.failed(
                    source,
                    "missing class %s, which %s names. Correct that file"
                            .formatted(className, SERVICES));
        } catch (InvocationTargetException e) {
            return Entry.failed(source, explain(e.getCause()));
        } catch (ReflectiveOperationException e) {
            return Entry.failed(
                    source,
                    className + " must be a public class with a public no-argument constructor");
        } catch (RuntimeException | LinkageError | AssertionError e) {
            return Entry.failed(source, explain(e));
        }
    }

    private static Entry validate(Path source, StorageProvider provider) {
        String name = String.valueOf(provider.name());
        Entry entry = new Entry(source, name, Optional.of(provider), Optional.empty());
        if (provider.apiVersion() != StorageProvider.API_VERSION) {
            return entry.reject(
                    ("it was built for storage API %s, but this node requires %s. Use a build of"
                                    + " the backend for this version")
                            .formatted(provider.apiVersion(), StorageProvider.API_VERSION));
        }
        if (!name.matches("[a-z][a-z0-9-]*")) {
            return entry.reject(
                    "invalid name \""
                            + name
                            + "\": expected lower-case letters, digits and dashes");
        }
        if (provider.options() == null) {
            return entry.reject("options() returns null. Return an empty list instead");
        }
        if (!provider.capabilities().contains(Capability.DURABLE)) {
            return entry.reject(
                    "it lacks the capability DURABLE, and would lose acknowledged writes on power"
                            + " failure. Choose another backend");
        }
        return entry;
    }

    /** Classifies a file without a services file as a library, a forgotten provider or no jar. */
    private static Entry undeclared(Path jar, ClassLoader loader) {
        try {
            FileAccess.requireReadable(jar);
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                for (ZipEntry file : Collections.list(zip.entries())) {
                    String name = file.getName().replaceFirst("\\.class$", "").replace('/', '.');
                    if (file.getName().endsWith(".class")
                            && isProvider(read(zip, file), name, loader)) {
                        return Entry.failed(
                                jar,
                                "no services file. Add %s to the jar, with the line %s"
                                        .formatted(SERVICES, name));
                    }
                }
            }
            return new Entry(jar, "", Optional.empty(), Optional.empty());
        } catch (IOException e) {
            return Entry.failed(jar, unreadable(e));
        }
    }

    /** Returns whether a class is a provider. Loads it only if its bytes name the interface. */
    private static boolean isProvider(byte[] code, String className, ClassLoader loader) {
        String reference = StorageProvider.class.getName().replace('.', '/');
        if (!new String(code, StandardCharsets.ISO_8859_1).contains(reference)) {
            return false;
        }
        try {
            Class<?> type = Class.forName(className, false, loader);
            return StorageProvider.class.isAssignableFrom(type)
                    && !Modifier.isAbstract(type.getModifiers());
        } catch (ClassNotFoundException | LinkageError | SecurityException e) {
            return false;
        }
    }

    private static String unreadable(IOException e) {
        return e instanceof ZipException
                ? "not a jar (" + e.getMessage() + "). Copy the file again, or remove it"
                : "cannot read it: " + FileAccess.explain(e).orElse(e.toString());
    }

    /** Returns what a failure in a backend's code means, and what to do. */
    public static String explain(Throwable failure) {
        Throwable cause =
                failure instanceof ExceptionInInitializerError && failure.getCause() != null
                        ? failure.getCause()
                        : failure;
        if (cause instanceof UnsupportedClassVersionError) {
            return "it needs a Java newer than %s: %s. Compile it with --release 17"
                    .formatted(Runtime.version().feature(), cause.getMessage());
        }
        if (cause instanceof NoClassDefFoundError
                && cause.getCause() instanceof ClassNotFoundException missing) {
            return "missing dependency: class %s was not found. Add the jar that has it"
                    .formatted(missing.getMessage());
        }
        return "it threw "
                + cause
                + (cause.getCause() == null ? "" : " (" + cause.getCause() + ")");
    }
}
