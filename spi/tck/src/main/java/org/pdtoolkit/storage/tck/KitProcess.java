package org.pdtoolkit.storage.tck;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.StorageProvider;

/**
 * A child process that opens a storage, makes a few writes, prints {@link #OPEN}, and keeps the
 * storage open until it is killed.
 */
final class KitProcess {
    static final String OPEN = "open";
    static final String LOCKED = "locked";

    /** The child process durably writes log entries and commits up to this index. */
    static final int WRITES = 20;

    /**
     * The command line of the kit's processes: the provider's class name, a directory, a task that
     * each main class defines, and options as {@code name=value}.
     */
    record Arguments(
            StorageProvider provider, Path directory, String task, Map<String, String> options) {
        static Arguments parse(String[] args) throws ReflectiveOperationException {
            Constructor<?> constructor = Class.forName(args[0]).getDeclaredConstructor();
            constructor.setAccessible(true);
            Map<String, String> options = new HashMap<>();
            for (int i = 3; i < args.length; i++) {
                String[] option = args[i].split("=", 2);
                options.put(option[0], option[1]);
            }
            StorageProvider provider = (StorageProvider) constructor.newInstance();
            return new Arguments(provider, Path.of(args[1]), args[2], options);
        }
    }

    private KitProcess() {}

    /** Starts a main class with {@link Arguments}, in a JVM with the same class path. */
    static Process start(Class<?> main, KitSubject subject, Path directory, String task)
            throws IOException {
        // A killed process cannot delete its temporary files, such as an extracted native library.
        Path temporary = Files.createDirectories(subject.directory().resolveSibling("tmp"));
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData"));
        command.add("-Djava.io.tmpdir=" + temporary);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(
                List.of(subject.provider().getClass().getName(), directory.toString(), task));
        subject.smallOptions().forEach((name, value) -> command.add(name + "=" + value));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    /** Takes {@link Arguments}, and ignores the task. */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        Arguments arguments = Arguments.parse(args);
        try (Storage storage =
                arguments.provider().open(arguments.directory(), arguments.options())) {
            write(storage);
            System.out.println(OPEN);
            while (System.in.read() >= 0) {
                storage.log().metadata();
            }
        } catch (StorageException.Locked e) {
            System.out.println(LOCKED);
        }
    }

    private static void write(Storage storage) {
        storage.log().initialize(KitData.METADATA);
        for (long i = 1; i <= WRITES; i++) {
            storage.log().append(KitData.hard(1, 1, i), KitData.entries(i, i + 1, 1));
            storage.ordered().commit(new Batch(), KitData.applied(i, 1));
        }
        storage.ordered().sync();
    }
}
