package org.pdtoolkit.storage.tck;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.pdtoolkit.storage.Storage;

/**
 * The child process of {@link KillRules}. Runs a workload on each of several storages, each in its
 * own thread and directory, so that one kill yields several crashes. Prints a line after each call.
 * Never closes a storage at the end.
 */
final class KillProcess {
    /** An acknowledgement: the number of a storage, and how many of its calls have returned. */
    static final Pattern ACK = Pattern.compile("kit-ack (\\d+) (\\d+);");

    private static final Queue<Storage> OPEN = new ConcurrentLinkedQueue<>();

    private KillProcess() {}

    /**
     * Takes the arguments of {@link KitProcess#start}. The task is the kind of workload, followed
     * by {@code ,SEED:CALLS} for each storage.
     */
    public static void main(String[] args) throws IOException, ReflectiveOperationException {
        KitProcess.Arguments arguments = KitProcess.Arguments.parse(args);
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        String[] task = arguments.task().split(",", -1);
        KillWorkload.Kind kind = KillWorkload.Kind.valueOf(task[0]);
        for (int i = 1; i < task.length; i++) {
            int number = i - 1;
            String[] run = task[i].split(":", -1);
            KillWorkload workload = kind.create(Long.parseLong(run[0]));
            Path directory = directory(arguments.directory(), number);
            Supplier<Storage> opener =
                    () -> arguments.provider().open(directory, arguments.options());
            new Thread(() -> run(number, workload, Integer.parseInt(run[1]), opener)).start();
        }
        // Standard input ends if the test's process dies.
        System.in.transferTo(OutputStream.nullOutputStream());
        Runtime.getRuntime().halt(1);
    }

    static Path directory(Path parent, int number) {
        return parent.resolve(Integer.toString(number));
    }

    private static void run(
            int number, KillWorkload workload, int calls, Supplier<Storage> opener) {
        Storage storage = opener.get();
        for (int done = 1; done <= calls; done++) {
            storage = workload.perform(done - 1, storage, opener);
            // The next call starts only after this line is in the pipe.
            System.out.println("kit-ack " + number + " " + done + ";");
            System.out.flush();
        }
        // A storage that is garbage could be flushed and closed by a cleaner.
        OPEN.add(storage);
    }
}
