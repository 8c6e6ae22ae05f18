package org.pdtoolkit.tools.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.cluster.history.FileHistory;
import org.pdtoolkit.config.ConfigKey;
import org.pdtoolkit.config.ConfigSchema;
import org.pdtoolkit.config.NodeConfig;
import org.pdtoolkit.kv.group.History;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.StoredGroup;
import org.pdtoolkit.member.disk.StorageChoice;
import org.pdtoolkit.member.start.ClusterIdentity;
import org.pdtoolkit.member.start.ColdStart;
import org.pdtoolkit.member.start.EtcdLayout;
import org.pdtoolkit.member.start.RepairState;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.support.DataDirectory;
import org.pdtoolkit.storage.support.DurableFiles;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.storage.support.StorageFormat;

/**
 * The steps of a repair that read or change the data directory.
 *
 * <p>The old data moves to a subdirectory, because the directory itself may be a mount point or
 * have a parent that the node's user cannot write to.
 */
final class RepairDirectory {
    private static final String LOCK = "LOCK";
    private static final String NO_DATA = "the directory holds no data";

    /** Entries that are not part of a member's data. */
    private static final Set<String> KEPT =
            Set.of(
                    LOCK,
                    EtcdLayout.LOST_AND_FOUND,
                    RepairState.FILE,
                    RepairState.FILE + DurableFiles.TEMPORARY);

    private final Path path;
    private final NodeConfig config;
    private final StorageChoice configured;

    /**
     * The result of reading the whole directory.
     *
     * @param problem why the data is unusable; empty if it is intact
     * @param identity empty if it is missing or unreadable
     * @param members the stored member list, if it is readable
     * @param history {@link History#NONE} if it is unreadable
     * @param hasData false if there is nothing to lose
     * @param wasLearner whether the data shows a learner that was not meant to become a voter
     */
    record Condition(
            Optional<String> problem,
            Optional<ClusterIdentity> identity,
            List<Member> members,
            History history,
            boolean hasData,
            boolean wasLearner) {
        /** Returns whether the directory holds at most the start of a bootstrap. */
        boolean isBlank() {
            return !hasData || (problem.isEmpty() && history.equals(History.NONE));
        }

        static Condition unusable(String problem) {
            return new Condition(
                    Optional.of(problem), Optional.empty(), List.of(), History.NONE, true, false);
        }

        static Condition empty() {
            return new Condition(
                    Optional.of(NO_DATA), Optional.empty(), List.of(), History.NONE, false, false);
        }
    }

    RepairDirectory(Path path, NodeConfig config) {
        this.path = path;
        this.config = config;
        this.configured = config.storageChoice();
    }

    Path path() {
        return path;
    }

    /** Returns the absolute path, without symbolic links if it exists. */
    static Path resolved(Path path) throws IOException {
        return Files.exists(path) ? path.toRealPath() : path.toAbsolutePath().normalize();
    }

    /**
     * Verifies the data.
     *
     * @param force whether an I/O error counts as damage
     * @throws OfflineException if the path is not a data directory
     */
    Condition examine(boolean force, Progress progress) throws IOException {
        requireOwner();
        if (Files.isDirectory(path)) {
            FileAccess.requireWritableDirectory(path);
        }
        // A missing or wrong key must be refused before anything counts as damaged or empty.
        lasting();
        Optional<RepairState> state;
        try {
            state = RepairState.read(path);
        } catch (IOException e) {
            if (FileAccess.explain(e).isPresent()) {
                throw e;
            }
            return Condition.unusable(e.getMessage());
        }
        if (state.isPresent() && state.get().phase() == RepairState.Phase.REPLACING) {
            return Condition.unusable("an earlier repair was interrupted");
        }
        if (!Files.exists(path) || (Files.isDirectory(path) && dataEntries().isEmpty())) {
            return Condition.empty();
        }
        try (SourceDirectory source =
                SourceDirectory.openUnchecked(path, same -> configured.encryption())) {
            boolean joining = state.flatMap(RepairState::joining).isPresent();
            return verify(source, joining, progress);
        } catch (StorageException.Corrupt e) {
            return Condition.unusable(RepairState.withoutAdvice(e));
        } catch (StorageException.Failed e) {
            // A wrong permission is not damage, even with --force.
            if (FileAccess.explain(e).isPresent()) {
                throw e;
            }
            if (!force) {
                throw new OfflineException(
                        ExitCode.FAILED,
                        e.getMessage()
                                + "\nIf the disk cannot read this data, repeat with --force");
            }
            return Condition.unusable(e.getMessage());
        } catch (OfflineException e) {
            if (Files.exists(path.resolve(LOCK)) && Files.isDirectory(path.resolve("member"))) {
                return Condition.unusable("the file FORMAT is missing");
            }
            throw e;
        }
    }

    private static Condition verify(SourceDirectory source, boolean joining, Progress progress)
            throws IOException {
        Storage storage = source.storage();
        Optional<ClusterIdentity> identity = Optional.empty();
        List<Member> members = List.of();
        History history = History.NONE;
        boolean wasLearner = false;
        Optional<String> problem;
        try {
            identity = StoredGroup.identity(storage.log());
            try (OrderedStore.View view = storage.ordered().view()) {
                members = StoredGroup.members(view);
                if (identity.isPresent()) {
                    history = StoredGroup.history(view, storage.log(), identity.get());
                    long id = identity.get().memberId();
                    wasLearner =
                            members.stream()
                                            .anyMatch(m ->
                                                    m.id() == id && m.learner() && !m.isJoining())
                                    && !StoredGroup.isPromotedInLog(view, storage.log(), id);
                }
            }
            ContentSource.read(storage, progress);
            problem = source.check().problems().stream().findFirst();
        } catch (StorageException.Corrupt | IllegalArgumentException e) {
            problem = Optional.of(RepairState.withoutAdvice(e));
        }
        boolean hasData = problem.isPresent() || storage.log().lastIndex() > 0;
        if (!hasData && !joining) {
            problem = Optional.of(NO_DATA);
        }
        return new Condition(problem, identity, members, history, hasData, wasLearner);
    }

    /**
     * Returns the entries that outlive a repair: the event history, and the data key that it needs.
     * An encrypted member keeps no history that is plain, or whose key is lost.
     *
     * @throws StorageException.Incompatible if the master key is missing or wrong
     */
    private Set<String> lasting() {
        boolean unlocked = false;
        try {
            unlocked = configured.encryption().unlocks(path);
        } catch (StorageException.Corrupt e) {
            // Opening the storage reports the damage.
        }
        return unlocked || !configured.encryption().isOn()
                ? Set.of(FileHistory.DIRECTORY, Encryption.KEY_FILE)
                : Set.of();
    }

    /** Refuses to run as root for another user, who could not open the new files. */
    private void requireOwner() throws IOException {
        if (Files.exists(path) && "root".equals(System.getProperty("user.name"))) {
            String owner = Files.getOwner(path).getName();
            if (!owner.equals("root")) {
                throw new OfflineException(
                        ExitCode.USAGE,
                        path
                                + " belongs to "
                                + owner
                                + ", who could not open files created by root. Run the command"
                                + " with 'sudo -u "
                                + owner
                                + "'");
            }
        }
    }

    /** Locks the directory against a starting node and other commands. */
    DataDirectory lock() throws IOException {
        DurableFiles.createDirectories(path);
        return DataDirectory.lock(path);
    }

    /** Returns the state of an earlier repair, or empty if there is none or it is unreadable. */
    Optional<RepairState> earlierRepair() {
        try {
            return RepairState.read(path);
        } catch (IOException e) {
            return Optional.empty(); // A new repair needs nothing from the file.
        }
    }

    /** Returns whether no earlier repair has begun to move the data. */
    boolean isUntouched() {
        return !Files.exists(path.resolve(RepairState.FILE))
                || earlierRepair()
                        .filter(state -> state.phase() == RepairState.Phase.REMOVING)
                        .isPresent();
    }

    /** Returns the backend that wrote the directory, or the configured one if that is unknown. */
    String backend() throws IOException {
        try {
            return StorageFormat.of(path).map(StorageFormat::backend).orElse(config.storage());
        } catch (StorageException.Corrupt e) {
            return config.storage();
        }
    }

    /** Returns the name, with a number appended if the directory already has such an entry. */
    String unusedName(String name) {
        String unused = name;
        for (int n = 2; Files.exists(path.resolve(unused), LinkOption.NOFOLLOW_LINKS); n++) {
            unused = name + "-" + n;
        }
        return unused;
    }

    /**
     * Moves the member's data into a subdirectory. Never overwrites a file.
     *
     * @return the subdirectory, or empty if there was no data
     */
    Optional<Path> setAside(String name) throws IOException {
        Path aside = path.resolve(name);
        for (Path entry : dataEntries()) {
            DurableFiles.createDirectories(aside);
            Path target = aside.resolve(entry.getFileName());
            for (int n = 1; Files.exists(target, LinkOption.NOFOLLOW_LINKS); n++) {
                target = aside.resolve(entry.getFileName() + "." + n);
            }
            DurableFiles.rename(entry, target);
        }
        if (!Files.exists(aside)) {
            return Optional.empty();
        }
        // The data key stays in use, so a copy would keep it readable with a replaced master key.
        Path link = aside.resolve(Encryption.KEY_FILE);
        if (Files.exists(path.resolve(Encryption.KEY_FILE))
                && !Files.exists(link, LinkOption.NOFOLLOW_LINKS)) {
            Files.createSymbolicLink(link, Path.of("..", Encryption.KEY_FILE));
        }
        DurableFiles.syncDirectory(aside);
        DurableFiles.syncDirectory(path);
        return Optional.of(aside);
    }

    /**
     * Lists the directory, except earlier set-aside data and files that the configuration names.
     */
    private List<Path> dataEntries() throws IOException {
        Set<String> lasting = lasting();
        List<Path> named = new ArrayList<>();
        for (ConfigKey<?> option : ConfigSchema.options()) {
            if (config.find(option).orElse(null) instanceof Path file) {
                named.add(resolved(file));
                named.add(file.toAbsolutePath().normalize());
            }
        }
        try (Stream<Path> entries = Files.list(path.toRealPath())) {
            return entries.filter(entry -> !KEPT.contains(entry.getFileName().toString()))
                    .filter(entry -> !lasting.contains(entry.getFileName().toString()))
                    .filter(e -> !e.getFileName().toString().startsWith(RepairState.SET_ASIDE))
                    .filter(entry -> named.stream().noneMatch(f -> f.startsWith(entry)))
                    .sorted()
                    .toList();
        }
    }

    /** Creates an empty storage with the new identity, then allows the node to start. */
    void prepareJoin(RepairState state, ColdStart.Joining added) throws IOException {
        StorageChoice choice =
                state.backend().equals(config.storage())
                        ? configured
                        : StorageChoice.of(state.backend()).with(configured.encryption());
        try (Storage storage = choice.open(path)) {
            storage.log()
                    .initialize(new ClusterIdentity(added.clusterId(), added.self().id()).encode());
            EtcdLayout.mark(path);
            state.joiningAs(added).write(path);
        }
    }
}
