package org.pdtoolkit.tests.golden;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A group of sessions recorded with PD or etcd that are all replayed in the same way. The sets with
 * the slowest scenarios come first.
 */
enum RecordingSet {
    /** etcdctl commands and HTTP requests, recorded with etcd. */
    ETCD("wire/etcd-golden", 60),
    /** pd-ctl commands, recorded with PD and replayed with pdctl. */
    CTL("pd-http/golden", 10),
    /**
     * The HTTP requests of the recorded pd-ctl scenarios, sent directly instead of through pdctl.
     */
    HTTP("pd-http/golden", 10),
    /** gRPC calls and the commands that scheduling sends to stores, recorded with PD. */
    GRPC("wire/pd-golden", 10);

    /**
     * The directory with the recordings: {@code shared} beside the repository, unless a system
     * property names another.
     */
    private static final Path SHARED =
            Path.of(System.getProperty("golden.shared", "../../../shared"))
                    .toAbsolutePath()
                    .normalize();

    private final String folder;
    private final int ports;

    RecordingSet(String folder, int ports) {
        this.folder = folder;
        this.ports = ports;
    }

    /** Returns the name used in {@code -Dgolden}, in deviation lists and in reports. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    Path folder() {
        return SHARED.resolve(folder);
    }

    /** Returns the number of consecutive ports that one scenario needs. */
    int ports() {
        return ports;
    }

    List<Scenario> scenarios() throws IOException {
        try (Stream<Path> files = Files.walk(folder(), 2)) {
            return files.filter(file -> file.toString().endsWith(".jsonl"))
                    .sorted()
                    .map(file -> new Scenario(this, file))
                    .toList();
        }
    }

    /** Returns those of the given case ids that occur in no scenario of this set. */
    List<String> unknownCases(Set<String> ids) throws IOException {
        List<String> unknown = new ArrayList<>(ids);
        for (Scenario scenario : scenarios()) {
            String text = Files.readString(scenario.file());
            unknown.removeIf(id -> id.startsWith(scenario.name()) && text.contains('"' + id + '"'));
        }
        return unknown;
    }

    /** A file of recorded test cases that are replayed in order on a new cluster. */
    record Scenario(RecordingSet set, Path file) {
        String name() {
            return file.getFileName().toString().replace(".jsonl", "");
        }

        /**
         * Returns the names of the members, or none if the player has to start them itself. It does
         * so in every session that has several PD members, starts or stops an etcd member, or
         * passes flags of its own.
         */
        List<String> hostedMembers() throws IOException {
            JsonNode header = new ObjectMapper().readTree(file.toFile());
            if (Stream.of("launch", "nodes", "flags", "server_flags").anyMatch(header::has)
                    || file.getParent().endsWith("cluster")) {
                return List.of();
            }
            return set == ETCD ? List.of("m1", "m2", "m3") : List.of("pd1");
        }

        @Override
        public String toString() {
            return set.id() + "/" + name();
        }
    }
}
