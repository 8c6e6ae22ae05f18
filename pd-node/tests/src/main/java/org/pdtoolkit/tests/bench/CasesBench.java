package org.pdtoolkit.tests.bench;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.bench.report.Statistics;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Times each of the {@link Cases} on both servers in turns, so that both meet the same client. */
@Command(
        name = "cases",
        description = {
            "The median milliseconds of single calls and commands, beside pd-server and pd-ctl.",
            "A case is named SETUP/SIZE/SCENE/CALL. The setups are one (one member), three"
                    + " (three members) and"
                    + " tls (one member under mutual TLS). Only the setup one also has the"
                    + " large size."
        })
final class CasesBench extends Comparison {
    /** Balancing is off and the patrol is slow, so that background work does not hide the calls. */
    private static final String CONFIG =
            """
            [schedule]
            leader-schedule-limit = 0
            region-schedule-limit = 0
            hot-region-schedule-limit = 0
            merge-schedule-limit = 0
            patrol-region-interval = "1s"
            [keyspace]
            wait-region-split = false
            [pd-server]
            dashboard-address = "none"
            """;

    /** The turns of each server after its warm-up. */
    private static final int TURNS = 3;

    private static final int WORST_SHOWN = 10;

    /** A cluster, and the size of the scenes in it. */
    enum Setup {
        SMALL("one/small", 1),
        LARGE("one/large", 1),
        THREE("three/small", 3),
        TLS("tls/small", 1);

        private final String prefix;
        private final int members;

        Setup(String prefix, int members) {
            this.prefix = prefix;
            this.members = members;
        }

        String name(Cases.Scene scene, Cases.Case call) {
            return prefix + "/" + scene.name() + "/" + call.name();
        }
    }

    @Option(
            names = "--pd-ctl",
            paramLabel = "FILE",
            defaultValue = "${env:PD_CTL}",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "PD's pd-ctl (PD_CTL, or from PATH).")
    private Path pdCtl;

    @Option(
            names = "--only",
            paramLabel = "REGEX",
            description = "Runs the cases with a match in their name.")
    private Pattern only = Pattern.compile(".");

    @Option(
            names = "--effort",
            paramLabel = "MILLIS",
            description =
                    "The time of each case on each server, of which half is warm-up. A case"
                            + " runs at least four times.")
    private int effort = 1_000;

    @Option(names = "--percent", description = "Scales the sizes, down to 10.")
    private int percent = 100;

    @Option(names = "--list", description = "Prints the cases and their sizes instead.")
    private boolean list;

    private final Map<String, Double> ratios = new HashMap<>();
    private final List<String> failed = new ArrayList<>();

    @Override
    void run() throws Exception {
        require(percent >= 10, "--percent takes at least 10");
        boolean found = false;
        for (Setup setup : Setup.values()) {
            for (Cases.Scene scene : Cases.SCENES) {
                Map<String, Cases.Case> selected = new LinkedHashMap<>();
                scene.cases().forEach(call -> selected.put(setup.name(scene, call), call));
                selected.keySet().removeIf(only.asPredicate().negate());
                int size = (setup == Setup.LARGE ? scene.large() : scene.small()) / 100 * percent;
                found |= !selected.isEmpty();
                if (list) {
                    selected.keySet().forEach(name -> System.out.println(name + "\t" + size));
                } else if (!selected.isEmpty()) {
                    compare(setup, scene, size, selected);
                }
            }
        }
        require(found, "no case matches '" + only + "'; --list prints the names");
        if (!ratios.isEmpty()) {
            summarize();
        }
        if (!failed.isEmpty()) {
            throw new IllegalStateException("these cases failed: " + failed);
        }
    }

    private void compare(Setup setup, Cases.Scene scene, int size, Map<String, Cases.Case> selected)
            throws Exception {
        Optional<TlsFiles> tls =
                setup == Setup.TLS ? Optional.of(certificates()) : Optional.empty();
        Map<String, CaseClient> clients = new LinkedHashMap<>();
        try {
            for (String system : systems()) {
                String ctl =
                        system.equals(OURS) ? Programs.PDCTL : program(pdCtl, "pd-ctl", "--pd-ctl");
                say("filling %s for %s/%s", system, setup.prefix, scene.name());
                clients.put(
                        system,
                        new CaseClient(
                                cluster(server(system), setup.members, CONFIG, tls),
                                tls,
                                ctl,
                                size));
                scene.fill().accept(clients.get(system));
            }
            System.out.printf("%n" + HEADER, size + " " + scene.name() + ", milliseconds");
            selected.forEach((name, call) -> {
                try {
                    measure(name, call, clients);
                } catch (IllegalStateException e) {
                    say("%s failed on %s: %s", name, e.getMessage(), e.getCause());
                    failed.add(name);
                }
            });
        } finally {
            clients.values().forEach(CaseClient::close);
        }
    }

    private void measure(String name, Cases.Case call, Map<String, CaseClient> clients) {
        Map<String, List<Double>> millis =
                Map.of(OURS, new ArrayList<>(), THEIRS, new ArrayList<>());
        Map<String, Integer> runs = new HashMap<>();
        for (int turn = 0; turn <= TURNS; turn++) {
            for (String system : call.compared() ? clients.keySet() : Set.of(OURS)) {
                long from = System.nanoTime();
                List<Double> times = new ArrayList<>();
                do {
                    try {
                        times.add(
                                clients.get(system)
                                        .time(
                                                call.step(),
                                                runs.merge(system, 1, Integer::sum) - 1));
                    } catch (Exception e) {
                        throw new IllegalStateException(system, e);
                    }
                } while (Timing.millisSince(from) < effort / (turn == 0 ? 2.0 : 2.0 * TURNS)
                        && times.size() < call.runsMax() / (TURNS + 1));
                if (turn > 0) {
                    millis.get(system).addAll(times);
                }
            }
        }
        double ours = Statistics.median(millis.get(OURS));
        double theirs = Statistics.median(millis.get(THEIRS));
        printRow(name, ours, theirs);
        if (!Double.isNaN(theirs)) {
            ratios.put(name, ours / theirs);
        }
    }

    /** Records the median and the worst ratio, of all cases, of the calls and of the commands. */
    private void summarize() {
        System.out.printf("%nThe highest of %d ratios:%n", ratios.size());
        ratios.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(WORST_SHOWN)
                .forEach(row ->
                        System.out.printf(Locale.ROOT, "%7.2f %s%n", row.getValue(), row.getKey()));
        Map<String, List<Double>> groups = new LinkedHashMap<>();
        ratios.forEach((name, ratio) ->
                groups.computeIfAbsent(
                                name.contains("/pdctl ") ? "commands" : "calls",
                                unused -> new ArrayList<>())
                        .add(ratio));
        groups.put("cases", List.copyOf(ratios.values()));
        groups.forEach((group, values) -> {
            record(group + " median", OURS, Statistics.median(values));
            record(group + " median", THEIRS, 1);
            record(group + " worst", OURS, Collections.max(values));
            record(group + " worst", THEIRS, 1);
        });
    }
}
