package org.pdtoolkit.storage.tck;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * The complete compatibility kit. A backend's test class extends this class and implements {@link
 * KitSubject}. Each test name starts with the IDs of the rules that it checks. A summary is printed
 * after the last test. It lists the guarantees that could not be checked.
 */
@ExtendWith(KitCounts.Recorder.class)
public abstract class StorageKit
        implements ProviderRules,
                FormatRules,
                ProcessRules,
                LogRules,
                OrderedRules,
                ViewRules,
                SnapshotRules,
                SpaceRules,
                ClockRules,
                RegionCrashRules,
                CrashRules,
                KillRules,
                FaultRules,
                UnchangedRules,
                DamageRules {
    @TempDir Path temporary;

    @Override
    public final Path directory() {
        return temporary.resolve("data");
    }

    @BeforeAll
    static void resetCounters() {
        KitCounts.reset();
    }

    @AfterAll
    static void printSummary() {
        System.out.println(KitCounts.summary());
    }
}
