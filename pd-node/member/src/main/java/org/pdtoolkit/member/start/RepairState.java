package org.pdtoolkit.member.start;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;

/**
 * The progress of {@code pd-node storage repair}, stored in a file in the data directory. The
 * command writes the file, and the node deletes it after it has rejoined. See ADR 0010.
 *
 * @param voter whether the node must become a voter again
 * @param backend the storage backend of the new, empty storage
 * @param setAside the name of the subdirectory that receives the old data
 * @param joining the new identity and the members to contact; present only in {@link Phase#JOINING}
 */
public record RepairState(
        Phase phase,
        boolean voter,
        String backend,
        String setAside,
        Optional<ColdStart.Joining> joining) {
    /** Name of the file in the data directory. */
    public static final String FILE = "repair.state";

    /** Name prefix of the subdirectories that hold old data. */
    public static final String SET_ASIDE = "set-aside-";

    /** The next step for an error about damaged or lost data. */
    public static final String ADVICE =
            "Repair the member with 'pd-node storage repair DIR --config FILE', or"
                    + " restore a backup if the other members have no quorum";

    private static final String MEMBER = "member.";

    public enum Phase {
        /** The old member may have been removed. Its data is untouched, so the node may start. */
        REMOVING,
        /** The old member is removed and its data may be partly moved. The node must not start. */
        REPLACING,
        /** The storage is empty and belongs to a new member, which joins when the node starts. */
        JOINING
    }

    /** Returns this state in {@link Phase#REPLACING}. */
    public RepairState replacing() {
        return new RepairState(Phase.REPLACING, voter, backend, setAside, Optional.empty());
    }

    /** Returns this state in {@link Phase#JOINING}. */
    public RepairState joiningAs(ColdStart.Joining added) {
        return new RepairState(Phase.JOINING, voter, backend, setAside, Optional.of(added));
    }

    /** Adds {@link #ADVICE} to a failure that reports damage without it. */
    public static RuntimeException withAdvice(RuntimeException failure) {
        if (failure instanceof StorageException.Corrupt
                && !failure.getMessage().contains("pd-node storage repair")) {
            RuntimeException advised =
                    new StorageException.Corrupt(failure.getMessage() + ". " + ADVICE);
            advised.addSuppressed(failure);
            return advised;
        }
        return failure;
    }

    /** Returns the first sentence of an error about damage. The rest is its advice. */
    public static String withoutAdvice(RuntimeException damage) {
        return String.valueOf(damage.getMessage()).split("\\. [A-Z]", 2)[0];
    }

    /** Returns the name of a new subdirectory for old data. */
    public static String setAsideName(Instant now) {
        return SET_ASIDE
                + DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'", Locale.ROOT)
                        .withZone(ZoneOffset.UTC)
                        .format(now);
    }

    /**
     * Returns the state for a node that is about to start, or empty if there is no repair.
     *
     * @throws NodeStartException if a repair was interrupted or its file is unreadable
     */
    public static Optional<RepairState> requireStartable(Path dataDir) {
        String problem;
        try {
            Optional<RepairState> state = read(dataDir);
            if (state.isEmpty() || state.get().phase() != Phase.REPLACING) {
                return state;
            }
            problem = "the repair of " + dataDir + " has not finished";
        } catch (IOException e) {
            Optional<String> mistake = FileAccess.explain(e);
            if (mistake.isPresent()) {
                throw new NodeStartException(mistake.get(), e);
            }
            problem = e.getMessage();
        }
        throw new NodeStartException(problem + ": run 'pd-node storage repair' again");
    }

    /**
     * Reads the file, or returns empty if there is none.
     *
     * @throws IOException if the file is unreadable or malformed
     */
    public static Optional<RepairState> read(Path dataDir) throws IOException {
        Path file = dataDir.resolve(FILE);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            Properties fields = new Properties();
            fields.load(new StringReader(Files.readString(file)));
            Phase phase = Phase.valueOf(field(fields, "phase", "[A-Z]+"));
            return Optional.of(
                    new RepairState(
                            phase,
                            Boolean.parseBoolean(field(fields, "voter", "true|false")),
                            field(fields, "backend", ".+"),
                            field(fields, "set-aside", SET_ASIDE + "[-0-9TZ]+"),
                            phase == Phase.JOINING
                                    ? Optional.of(joining(fields))
                                    : Optional.empty()));
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("cannot read " + file + " (" + e + ")", e);
        }
    }

    private static ColdStart.Joining joining(Properties fields) {
        List<Member> members = new ArrayList<>();
        for (String key : fields.stringPropertyNames()) {
            if (key.startsWith(MEMBER)) {
                members.add(member(fields, key.substring(MEMBER.length())));
            }
        }
        return new ColdStart.Joining(
                Long.parseUnsignedLong(field(fields, "cluster", ".+"), 16),
                member(fields, field(fields, "self", ".+")),
                members);
    }

    private static Member member(Properties fields, String id) {
        List<String> urls = List.of(field(fields, MEMBER + id, ".+").split(","));
        return new Member(Long.parseUnsignedLong(id, 16), "", urls, List.of(), false);
    }

    private static String field(Properties fields, String key, String pattern) {
        String value = fields.getProperty(key, "");
        if (!value.matches(pattern)) {
            throw new IllegalArgumentException("missing or invalid " + key);
        }
        return value;
    }

    /** Replaces the file atomically and durably. */
    public void write(Path dataDir) throws IOException {
        Properties fields = new Properties();
        fields.setProperty("phase", phase.name());
        fields.setProperty("voter", Boolean.toString(voter));
        fields.setProperty("backend", backend);
        fields.setProperty("set-aside", setAside);
        if (joining.isPresent()) {
            fields.setProperty("cluster", Long.toHexString(joining.get().clusterId()));
            fields.setProperty("self", Long.toHexString(joining.get().self().id()));
            for (Member member : joining.get().members()) {
                fields.setProperty(
                        MEMBER + Long.toHexString(member.id()),
                        String.join(",", member.peerUrls()));
            }
        }
        StringWriter text = new StringWriter();
        fields.store(text, "Written by pd-node storage repair. Do not edit or delete.");
        DurableFiles.replace(
                dataDir.resolve(FILE), text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
