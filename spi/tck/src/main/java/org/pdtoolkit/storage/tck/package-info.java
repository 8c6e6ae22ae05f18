/**
 * The compatibility kit: JUnit tests, named by rule, that every storage backend must pass.
 *
 * <p>To test your own backend, add {@code org.pdtoolkit:storage-tck} in test scope and write this
 * class:
 *
 * <pre>{@code
 * class MyStorageKitTest extends StorageKit {
 *     private final StorageProvider provider = new MyStorageProvider();
 *
 *     @Override
 *     public StorageProvider provider() {
 *         return provider;
 *     }
 *
 *     @Override
 *     public Map<String, String> smallOptions() {
 *         return Map.of("segment-bytes", "4096");
 *     }
 * }
 * }</pre>
 *
 * <ul>
 *   <li>The provider needs a no-argument constructor, as for {@link java.util.ServiceLoader},
 *       because some tests open the directory in another process.
 *   <li>The small options must make the backend roll, merge and rewrite files after a few
 *       kilobytes. Code paths that short histories do not reach are not tested.
 *   <li>The kit runs a {@link org.pdtoolkit.storage.Capability#DURABLE} backend on a {@link
 *       org.pdtoolkit.storage.tck.disk.SimulatedDisk}, and injects power losses, I/O errors, a full
 *       disk, corruption and read-only mode at every step. For that, the backend must access its
 *       files only through the given {@link java.nio.file.Path} and {@code java.nio}.
 *   <li>For a backend with native code, JDBC, {@code java.io.File} or memory mapping, override
 *       {@link org.pdtoolkit.storage.tck.KitSubject#runsOnSimulatedDisk}. The kit then kills real
 *       processes, and lists the guarantees that it could not check that way.
 *   <li>If the backend opens slowly, override {@link
 *       org.pdtoolkit.storage.tck.KitSubject#opensOfADamageRule} to shorten the corruption tests.
 * </ul>
 *
 * <p>{@code pd-node storage test} runs the same tests on a jar, without a test class.
 *
 * <p>A run ends with a summary. Tests tagged {@code long} use many more histories and corrupt every
 * byte of larger files; run them with {@code scripts/test --long}, or with {@code -Dgroups=long} in
 * other projects. A failure reports the history step, the disk step and the seed, and is
 * reproducible on the simulated disk.
 *
 * <p>Start with {@link org.pdtoolkit.storage.tck.StorageKit}, which lists the groups of rules.
 * {@code History} generates the calls, and {@link org.pdtoolkit.storage.tck.FaultHarness} validates
 * the recovered state. {@link org.pdtoolkit.storage.tck.MemoryStorageProvider} is the reference
 * backend and also serves tests of other components. In this module's tests, the package {@code
 * plain} is a small example backend, and {@code PlantedFlawsTest} injects a bug for every rule into
 * it and checks that the kit detects the bug. See also {@code
 * pd-node/docs/guides/storage-backend.md}. This package may import only the JDK, the SPI and JUnit.
 */
package org.pdtoolkit.storage.tck;
