package org.pdtoolkit.ctl.command.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.Invocation;
import org.pdtoolkit.ctl.cli.Poller;
import org.pdtoolkit.ctl.cli.ShellCommands;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.CtlException;
import org.pdtoolkit.ctl.client.ExitCode;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.client.ShutdownGuard;
import org.pdtoolkit.ctl.model.LeaderEvictions;
import org.pdtoolkit.ctl.model.Outages;
import org.pdtoolkit.ctl.model.ReplicationStatus;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.model.StoreMaintenance;
import org.pdtoolkit.ctl.model.StoreMaintenance.Entry;
import org.pdtoolkit.ctl.model.StoreReturn;
import org.pdtoolkit.ctl.model.StoreStatus;
import org.pdtoolkit.schedule.outage.Cause;
import org.pdtoolkit.schedule.outage.OutageVerdict;
import org.pdtoolkit.schedule.replication.DrState;

/**
 * The steps that {@code store maintenance} and {@code store restart} share. Each outlasts a PD
 * election.
 */
final class MaintenanceSteps {
    static final String ALLOW_ASYNC = "--allow-async";
    static final Duration DEFAULT_LIMIT = Duration.ofMinutes(10);

    /** How long an interrupted or failed command tries to end its maintenance. */
    private static final Duration CLEANUP_LIMIT = Duration.ofMinutes(2);

    /**
     * The causes that usually go away without the user. Any other cause refuses the stop at once.
     */
    private static final List<Cause> TEMPORARY =
            List.of(
                    Cause.JOINT_STATE,
                    Cause.STORE_SILENT,
                    Cause.STORE_UNKNOWN,
                    Cause.DOWN_PEER,
                    Cause.STORE_CATCHING_UP,
                    Cause.PENDING_PEER,
                    Cause.TIFLASH_STARTING,
                    Cause.OPERATOR,
                    Cause.DR_WAITING,
                    Cause.DR_SWITCHING,
                    Cause.UNKNOWN_OPERATOR,
                    Cause.NOT_REPORTED,
                    Cause.KEY_RANGE_HOLE);

    private final Invocation call;
    private final PdClient client;
    private final StoreMaintenance maintenance;
    private final Duration limit;
    private final Set<String> warned = new HashSet<>();

    /** The owner of each maintenance that this command has begun, or tried to, and not ended. */
    private final Map<Long, String> own = new LinkedHashMap<>();

    /** Decides which maintenance is this command's to renew or end. */
    private final Predicate<Entry> owned;

    private Consumer<String> progress;
    private boolean releasedAsync;

    MaintenanceSteps(Invocation call, Duration limit, Predicate<Entry> owned) {
        this.owned = owned;
        this.call = call;
        this.limit = limit;
        client = call.failFastClient();
        maintenance = StoreMaintenance.of(client);
        progress = call::note;
    }

    /** Adds the flags that accept a consequence of the stop. */
    static CommandNode addFlags(CommandNode command) {
        return StoreSelection.addTiflashFlags(command)
                .flag(ALLOW_ASYNC, "let dr-auto-sync change to async, not stall");
    }

    /** Returns {@code user@host} for the record of a maintenance. */
    static String who(Invocation call) {
        String user = call.session().console().env("USER");
        String name = user.isEmpty() ? System.getProperty("user.name") : user;
        try {
            return name + "@" + Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (IOException e) {
            return name;
        }
    }

    StoreMaintenance maintenance() {
        return maintenance;
    }

    PdClient client() {
        return client;
    }

    void onProgress(Consumer<String> listener) {
        progress = listener;
    }

    /** Says what a server without native maintenance does not do. */
    void noteLimits() {
        if (!maintenance.isNative()) {
            call.note(
                    "this "
                            + read(() -> ServerProgram.of(client))
                            + " has no store maintenance, so pdctl uses leader evictions. They do"
                            + " not expire, and replica repair starts after max-store-down-time");
        }
    }

    /**
     * Checks that stores may stop, given the other stores in maintenance.
     *
     * @param confirm whether to wait for a new heartbeat of the stores that keep the quorums
     */
    OutageVerdict check(List<Long> stores, boolean confirm) {
        Outages outages = outages().onProgress(progress);
        if (!maintenance.isNative()) {
            outages.mayStop(
                    maintenance.list().keySet().stream()
                            .filter(id -> !stores.contains(id))
                            .toList());
        }
        Cause[] accepted = StoreSelection.accepted(call);
        if (allowsAsync()) {
            accepted =
                    Stream.concat(Stream.of(accepted), Cause.NEEDING_ASYNC.stream())
                            .toArray(Cause[]::new);
        }
        OutageVerdict verdict =
                confirm
                        ? outages.okToStop(stores, accepted)
                        : outages.okToStopNow(stores, accepted);
        verdict.warnings().forEach(this::warn);
        if (Cause.NEEDING_ASYNC.stream().anyMatch(verdict::has) && !maintenance.isNative()) {
            warn(
                    "this server cannot change to async on request; instead, run 'pdctl "
                            + "config set replication-mode majority', and set dr-auto-sync again "
                            + "afterwards");
        } else if (verdict.needsAsync() && verdict.safe() && maintenance.isNative()) {
            warn(ReplicationStatus.read(client).mode().asyncRisk());
        }
        return verdict;
    }

    private Outages outages() {
        return new Outages(client)
                .acceptingUnknownTiflash(StoreSelection.acceptsUnknownTiflash(call));
    }

    boolean allowsAsync() {
        return call.flag(ALLOW_ASYNC) && maintenance.isNative();
    }

    private void warn(String text) {
        if (warned.add(text)) {
            call.session().console().note("warning: " + text);
        }
    }

    /** Returns why stores in maintenance may not stop yet, or an empty string. */
    private String whyNotReady(List<Long> stores) {
        String leaders = maintenance.whyLeadersRemain(stores);
        return leaders.isEmpty() && allowsAsync()
                ? outages().okToStopNow(stores, StoreSelection.accepted(call)).reasons()
                : leaders;
    }

    /**
     * Waits for the state sync if this command has ended the last maintenance that prevented it.
     */
    void awaitSync() {
        if (!releasedAsync) {
            return;
        }
        releasedAsync = false;
        try {
            await(this::whyNotSync);
        } catch (CtlException e) {
            throw e.exit() == ExitCode.UNKNOWN_OUTCOME
                    ? e.withHint(
                            "the maintenance has ended; 'pdctl doctor' shows what "
                                    + "dr-auto-sync waits for")
                    : e;
        }
    }

    private String whyNotSync() {
        ReplicationStatus status = ReplicationStatus.read(client);
        if (status.mode().is(DrState.ASYNC)
                && (maintenance.list().values().stream().anyMatch(Entry::holdsAsync)
                        || StoreStatus.readAll(client).values().stream()
                                .anyMatch(store -> store.isSilent() && !store.info().tiflash()))) {
            warn(status.summary() + "; other stores are down or in maintenance");
        } else if (status.mode().degraded()) {
            return status.summary();
        } else if (status.mode().enabled()) {
            progress.accept(status.summary());
        }
        return "";
    }

    /** Returns the temporary reasons against the stop, and throws if there is a lasting one. */
    private String whyNotYet(List<Long> stores, boolean confirm) {
        OutageVerdict verdict = check(stores, confirm);
        OutageVerdict lasting = verdict;
        for (Cause cause : TEMPORARY) {
            lasting = lasting.accepting(cause);
        }
        if (!lasting.safe()) {
            throw OkToStopCommand.refusal(verdict);
        }
        return verdict.reasons();
    }

    /** Returns a pdctl command that takes store ids. */
    String command(String words, List<Long> stores) {
        return new ShellCommands(call)
                .pdctl(words, stores.stream().map(Long::toUnsignedString).toArray(String[]::new));
    }

    /**
     * Returns when the stores are in maintenance, lead no region and may stop. After a failure, the
     * caller must {@link #abandon} the maintenance.
     */
    void begin(List<Long> stores, Duration duration, String who) {
        awaitSafe(() -> whyNotYet(stores, false), () -> record(stores, duration, who));
        AtomicReference<String> lastLeaders = new AtomicReference<>("");
        // Check again after the leaders have moved, which can take minutes. Of two users who begin
        // at the same time on pd-server, at least one sees the other's record here.
        awaitSafe(
                () -> {
                    String leaders = maintenance.whyLeadersRemain(stores);
                    if (leaders.isEmpty()) {
                        return whyNotYet(stores, true);
                    }
                    // Leaders may be stuck because another store has failed since the first check.
                    boolean stuck = leaders.equals(lastLeaders.getAndSet(leaders));
                    String reasons = stuck ? whyNotYet(stores, false) : "";
                    return reasons.isEmpty() ? leaders : leaders + "; " + reasons;
                },
                () -> {
                    String refused = record(stores, duration, who);
                    return refused.isEmpty() ? whyNotReady(stores) : refused;
                });
    }

    private void awaitSafe(Supplier<String> precondition, Supplier<String> action) {
        await(() -> {
            String reason = precondition.get();
            return reason.isEmpty() ? action.get() : reason;
        });
    }

    private String record(List<Long> stores, Duration duration, String who) {
        Map<Long, Entry> existing = new HashMap<>(requireOwned(maintenance.list(), stores));
        for (long id : stores) {
            Entry entry = existing.get(id);
            if (entry != null && entry.isOfRestart() && !entry.who().equals(who)) {
                // Replace the record of a killed restart, which --resume would otherwise end.
                maintenance.end(List.of(id), Set.of(entry.who()));
                existing.remove(id);
            }
        }
        stores.stream().filter(id -> !existing.containsKey(id)).forEach(id -> own.put(id, who));
        Cancellation.check();
        boolean tiflash = call.flag(StoreSelection.ALLOW_TIFLASH);
        try {
            // An aborted request could take effect after the cleanup.
            for (Map.Entry<String, List<Long>> group : byOwner(stores, existing, who).entrySet()) {
                ShutdownGuard.uninterruptibly(() ->
                                maintenance.begin(
                                        group.getValue(),
                                        duration,
                                        group.getKey(),
                                        tiflash,
                                        allowsAsync()))
                        .forEach(this::warn);
            }
            return "";
        } catch (CtlException e) {
            if (e.exit() != ExitCode.REFUSED) {
                throw e;
            }
            // The cluster has changed since the check. The next check classifies the cause.
            return e.getMessage();
        }
    }

    /**
     * Groups stores by the owner to send. Only its owner's name renews an exclusive maintenance.
     */
    static Map<String, List<Long>> byOwner(
            List<Long> stores, Map<Long, Entry> existing, String who) {
        return stores.stream()
                .collect(
                        Collectors.groupingBy(
                                id -> existing.containsKey(id) ? existing.get(id).who() : who,
                                LinkedHashMap::new,
                                Collectors.toList()));
    }

    /** Returns the stores in maintenance, and throws if this command may not use one of these. */
    Map<Long, Entry> requireOwned(List<Long> stores) {
        return requireOwned(read(maintenance::list), stores);
    }

    private Map<Long, Entry> requireOwned(Map<Long, Entry> entries, List<Long> stores) {
        for (long id : stores) {
            Entry entry = entries.get(id);
            if (entry != null && !owned.test(entry)) {
                String end =
                        entry.belongsTo(who(call)) || !entry.isHeld(client) ? "end" : "end --force";
                throw entry.refusal(
                        "leave the store out, or wait until that maintenance ends; if it is"
                                + " no longer needed: "
                                + command("store maintenance " + end, List.of(id)));
            }
        }
        return entries;
    }

    /** Makes {@link #abandon} end the maintenance that a killed pdctl has left on these stores. */
    void adopt(List<Long> stores) {
        read(maintenance::list).values().stream()
                .filter(owned.and(entry -> stores.contains(entry.store())))
                .forEach(entry -> own.put(entry.store(), entry.who()));
    }

    /**
     * Waits until the stores run and have caught up. See {@link StoreReturn}.
     *
     * @param hint the next step after a timeout, unless a TiFlash status was unreadable
     */
    void awaitReturn(List<Long> stores, Map<Long, Long> previousStarts, String hint) {
        StoreReturn back =
                new StoreReturn(client, maintenance, stores, previousStarts)
                        .acceptingUnknownTiflash(StoreSelection.acceptsUnknownTiflash(call));
        try {
            await(back::missing);
        } catch (CtlException e) {
            throw e.exit() == ExitCode.UNKNOWN_OUTCOME
                    ? e.withHint(back.cannotTell() ? StoreReturn.UNKNOWN_HINT : hint)
                    : e;
        }
    }

    void end(List<Long> stores) {
        end(stores, limit, owned);
    }

    void end(List<Long> stores, Predicate<Entry> endable) {
        end(stores, limit, endable);
    }

    private void end(List<Long> stores, Duration longest, Predicate<Entry> endable) {
        await(
                longest,
                () -> {
                    List<Entry> mine =
                            maintenance.list().values().stream()
                                    .filter(entry -> stores.contains(entry.store()))
                                    .filter(endable)
                                    .toList();
                    releasedAsync |= mine.stream().anyMatch(Entry::holdsAsync);
                    if (!mine.isEmpty()) {
                        maintenance.end(
                                mine.stream().map(Entry::store).toList(),
                                mine.stream().map(Entry::who).collect(Collectors.toSet()));
                    }
                    return "";
                });
        stores.forEach(own::remove);
    }

    /** Names the stores to which no leaders return, because the user has evicted them. */
    void noteEvictions(List<Long> stores) {
        Set<Long> evicted = read(() -> LeaderEvictions.manual(client));
        List<Long> staying = stores.stream().filter(evicted::contains).toList();
        if (!staying.isEmpty()) {
            progress.accept(
                    OutageVerdict.storeNames(staying) + ": the earlier leader eviction stays");
        }
    }

    /** Ends this command's own maintenance after a failure, and says whether that worked. */
    void abandon() {
        List<Long> stores = List.copyOf(own.keySet());
        if (stores.isEmpty()) {
            return;
        }
        try {
            ShutdownGuard.uninterruptibly(() -> {
                end(stores, CLEANUP_LIMIT, entry -> entry.who().equals(own.get(entry.store())));
                return null;
            });
            progress.accept(OutageVerdict.storeNames(stores) + ": ended the maintenance");
        } catch (CtlException e) {
            call.session()
                    .console()
                    .note(
                            "warning: "
                                    + OutageVerdict.storeNames(stores)
                                    + " may still be in maintenance ("
                                    + e.getMessage()
                                    + "); end it with: "
                                    + command("store maintenance end --now", stores));
        }
    }

    /** Repeats a read until PD responds. */
    <T> T read(Supplier<T> request) {
        AtomicReference<T> result = new AtomicReference<>();
        await(() -> {
            result.set(request.get());
            return "";
        });
        return result.get();
    }

    private void await(Supplier<String> condition) {
        await(limit, condition);
    }

    private void await(Duration longest, Supplier<String> condition) {
        new Poller(client, longest, progress).awaitThroughFailover(condition);
    }
}
