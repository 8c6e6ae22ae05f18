package org.pdtoolkit.storage.tck;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.storage.Capability;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageOption;
import org.pdtoolkit.storage.StorageProvider;
import org.pdtoolkit.storage.tck.plain.PlainStorageProvider;

/** Tests that killing real processes finds acknowledged writes that a backend has only buffered. */
@Tag("long")
class KillRulesTest {
    @TempDir Path temporary;

    /**
     * The backend {@code plain} with a write-behind buffer. The methods that match the option
     * {@code buffered} return at once, and take effect before any other call. Only a crash can
     * reveal that. With the option {@code real}, the backend reaches its directory by name, as
     * native code does.
     */
    static final class BufferingProvider implements StorageProvider {
        private final StorageProvider plain = new PlainStorageProvider();

        @Override
        public String name() {
            return plain.name();
        }

        @Override
        public int apiVersion() {
            return API_VERSION;
        }

        @Override
        public Set<Capability> capabilities() {
            return plain.capabilities();
        }

        @Override
        public List<StorageOption> options() {
            return List.of();
        }

        @Override
        public Storage open(Path directory, Map<String, String> options) {
            Path path =
                    switch (options.getOrDefault("real", "")) {
                        case "string" -> Path.of(directory.toString());
                        case "file" -> directory.toFile().toPath();
                        default -> directory;
                    };
            String buffered = options.getOrDefault("buffered", "");
            return (Storage)
                    buffer(Storage.class, plain.open(path, Map.of()), buffered, new ArrayList<>());
        }

        private static Object buffer(
                Class<?> type, Object target, String buffered, List<Callable<?>> pending) {
            InvocationHandler handler =
                    (proxy, method, args) -> {
                        if (method.getName().matches("log|ordered|snapshots|regions")) {
                            return buffer(
                                    method.getReturnType(),
                                    method.invoke(target),
                                    buffered,
                                    pending);
                        }
                        if (method.getName().matches(buffered)) {
                            pending.add(() -> method.invoke(target, args));
                            return null;
                        }
                        while (!pending.isEmpty()) {
                            pending.remove(0).call();
                        }
                        return method.invoke(target, args);
                    };
            return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
        }
    }

    private StorageKit kit(String buffered) {
        StorageProvider provider = new BufferingProvider();
        StorageKit kit =
                new StorageKit() {
                    @Override
                    public StorageProvider provider() {
                        return provider;
                    }

                    @Override
                    public Map<String, String> smallOptions() {
                        return Map.of("buffered", buffered);
                    }

                    @Override
                    public boolean runsOnSimulatedDisk() {
                        return false;
                    }
                };
        kit.temporary = temporary;
        return kit;
    }

    private static void assertFinds(Executable test, String expected) {
        String message = assertThrows(AssertionError.class, test).getMessage();
        assertTrue(message.contains("killed after ") && message.contains(expected), message);
    }

    @ParameterizedTest
    @CsvSource({"append, expected: <log from", "sync, the ordered store matches no allowed prefix"})
    void aBufferedWriteIsFoundAfterItsCall(String buffered, String expected) {
        assertFinds(
                kit(buffered)::LOG_01_LOG_03_LOG_08_ORD_06_SNP_01_acknowledgedCallsSurviveAKill,
                expected);
    }

    @Test
    void bufferedRegionsAreFound() {
        assertFinds(
                kit("write|sync")::RGN_02_aKillLeavesAPrefixWithAllSyncedWrites,
                "the recovered regions match no allowed prefix");
    }

    @Test
    void aBackendWithoutTheBufferPasses() throws Exception {
        kit("").LOG_01_LOG_03_LOG_08_ORD_06_SNP_01_acknowledgedCallsSurviveAKill();
    }

    @Test
    void theRunnerDetectsABackendThatBypassesTheSimulatedDisk() throws IOException {
        assertEquals(Optional.empty(), obstacle("no"));
        assertEquals(Optional.of("it stores data without java.nio"), obstacle("string"));
        assertTrue(obstacle("file").orElseThrow().startsWith("it needs the real file system"));
    }

    private Optional<String> obstacle(String real) throws IOException {
        return KitRunner.simulationObstacle(
                new BufferingProvider(), Map.of("real", real), temporary.resolve(real));
    }
}
