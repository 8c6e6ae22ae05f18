package org.pdtoolkit.tests.process;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.pdtoolkit.tests.process.VerdictTrial.Incident;
import org.pdtoolkit.tests.support.Seeds;

/**
 * Checks pdctl's verdicts against the simulated stores' own state: a yes is never false, a no ends
 * once the cluster is well, and a printed next step does no harm.
 */
class GeneratedVerdictsTest {
    private static final int INCIDENTS = 4;

    @TempDir Path directory;

    @BeforeAll
    static void needsPdctl() {
        Pdctl.assumePackaged();
    }

    @ParameterizedTest
    @CsvSource({"1, false, STALLED_PEER FORBIDDEN_STORE", "2, true, TIFLASH_RESTART ALL_TIKV_STOP"})
    void noVerdictIsFalse(long seed, boolean tiflash, String incidents) throws IOException {
        run(seed, tiflash, Stream.of(incidents.split(" ", -1)).map(Incident::valueOf).toList());
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"REELECTION", "ONE_STORE_STALLS", "TWO_STORES_STALL"})
    void noVerdictIsFalseAfterASlowIncident(Incident incident) throws IOException {
        run(4, false, List.of(incident));
    }

    static LongStream seeds() {
        Seeds seeds = Seeds.ofLongRun(100, 10);
        return LongStream.range(seeds.first(), seeds.end());
    }

    @Tag("long")
    @Tag("search")
    @ParameterizedTest
    @MethodSource("seeds")
    void noVerdictIsFalseInRandomIncidents(long seed) throws IOException {
        List<Incident> incidents = new ArrayList<>(List.of(Incident.values()));
        Random random = new Random(new SplittableRandom(seed).nextLong());
        Collections.shuffle(incidents, random);
        run(seed, random.nextBoolean(), incidents.subList(0, INCIDENTS));
    }

    private void run(long seed, boolean tiflash, List<Incident> incidents) throws IOException {
        try (VerdictTrial trial = new VerdictTrial(seed, directory)) {
            trial.start(tiflash);
            for (Incident incident : incidents) {
                System.out.println("seed " + seed + ": " + incident);
                trial.suffer(incident);
            }
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    # A synced region counts as reported.
                    STALLED_PEER | regions/repairs | "unreported": \\d+ | "unreported": 0
                    # A pause between operators counts as idle.
                    FORBIDDEN_STORE | regions/repairs | "queued": \\[[^]]*] | "queued": []
                    # A repair is promised that PD will not make.
                    STALLED_PEER | regions/repairs | (?s)waiting(.*)queued | queued$1waiting
                    # TiFlash counts as TiKV.
                    ALL_TIKV_STOP | stores | "engine" | "kind"
                    """)
    void aPlantedBugIsFound(Incident incident, String route, String regex, String replacement)
            throws IOException {
        try (VerdictTrial trial = new VerdictTrial(3, directory)) {
            trial.start(incident == Incident.ALL_TIKV_STOP);
            trial.plant(route, regex, replacement);
            AssertionError found = assertThrows(AssertionError.class, () -> trial.suffer(incident));
            assertTrue(found.getMessage().contains("false verdict"), found.getMessage());
        }
    }
}
