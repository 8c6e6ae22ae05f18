package org.pdtoolkit.ctl.command.live;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.api.SchedulingApi.Finding;
import org.pdtoolkit.api.StoreApi;
import org.pdtoolkit.ctl.cli.CommandNode;
import org.pdtoolkit.ctl.cli.ScaleOut;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.SchedulingBlock;
import org.pdtoolkit.ctl.model.SchedulingBlock.Work;
import org.pdtoolkit.ctl.model.SchedulingPause;
import org.pdtoolkit.ctl.model.ServerProgram;
import org.pdtoolkit.ctl.model.StoreBalance;
import org.pdtoolkit.ctl.model.StoreBalance.Share;
import org.pdtoolkit.ctl.model.StoreLiveness;
import org.pdtoolkit.ctl.model.TemporarySettings;

/**
 * {@code wait balanced}: waits until the balance schedulers have nothing left to do.
 *
 * <p>Even stores end the wait at once. Uneven stores may be all that the placement rules allow,
 * which only the schedulers know. The wait then ends if nothing blocks them, they have made no
 * progress for several rounds, and {@link StoreBalance} finds no move that they have missed.
 */
final class BalanceWait implements WaitCommand.Condition {

    /** More than two rounds of an idle scheduler, which runs every 5 s. */
    private static final long QUIET_MILLIS = 12_000;

    /** The time between two progress lines, and between two scans of all regions. */
    private static final long REFRESH_MILLIS = 5_000;

    /** Below this many peers per minute, a store limit counts as a block. */
    private static final double RATE_MIN = 1;

    private final LongSupplier millis;
    private final SchedulingWaits repairs = new SchedulingWaits();
    private String lastResult = "";
    private long checkedAt;
    private long progressAt;
    private int labelCount;
    private double leastRegionSpread = Double.POSITIVE_INFINITY;
    private double leastLeaderSpread = Double.POSITIVE_INFINITY;
    private Set<Long> knownStores = Set.of();

    // The first sample of the current run of moves, for the measured speed.
    private long movingSince;
    private double missingAtStart;

    BalanceWait(LongSupplier millis) {
        this.millis = millis;
    }

    static CommandNode node() {
        return WaitCommand.limited(
                        "balanced",
                        "Waits until regions and leaders are balanced, as after a scale-out.",
                        call ->
                                WaitCommand.await(
                                        call, new BalanceWait(() -> System.nanoTime() / 1_000_000)),
                        "pdctl wait balanced --wait 6h")
                .about(
                        "Prints the progress of the emptiest store and the time left. If a"
                                + " setting, a pause or a silent store blocks balancing, prints"
                                + " why and keeps waiting.",
                        "If placement rules keep the stores uneven, succeeds once the schedulers"
                                + " have found no move for about 20 s, or longer at low"
                                + " store limits."
                                + " PD does not balance empty regions in a cluster of"
                                + " 100 or more.");
    }

    @Override
    public String missing(PdClient client) {
        long now = millis.getAsLong();
        if (lastResult.isEmpty() || now - checkedAt >= REFRESH_MILLIS) {
            boolean interrupted = lastResult.isEmpty();
            // A failed request leaves this empty. The schedulers may not have run meanwhile.
            lastResult = "";
            progressAt = interrupted ? now : progressAt;
            lastResult = check(client, now);
            checkedAt = now;
        }
        return lastResult;
    }

    private String check(PdClient client, long now) {
        StoreLiveness stores = StoreLiveness.read(client);
        String silent = silentStore(stores);
        if (!silent.isEmpty()) {
            return restart(now, silent);
        }
        List<Finding> halts =
                SchedulingStops.all(client, stores).stream()
                        .filter(stop -> stop.cause().equals(SchedulingStops.NOT_PREPARED))
                        .toList();
        if (!halts.isEmpty()) {
            return restart(now, halts.get(0).reason());
        }
        ConfigApi.Schedule schedule = client.get("get the settings", ConfigApi.SCHEDULE);
        StoreBalance balance = new StoreBalance(stores, schedule);
        if (!balance.sizesKnown()) {
            return restart(now, "PD has not received the sizes of the regions yet");
        }
        long operators = balanceOperators(client);
        if (operators == 0 && balance.regionsEven() && balance.leadersEven()) {
            return restart(now, repairs.whyNotRepaired(client));
        }
        boolean limited = schedule.limitsRates();
        ScaleOut scaleOut =
                new ScaleOut(
                        balance.readRules(client).shares(0),
                        limited ? client.get("get the store limits", StoreApi.LIMITS) : null);
        String head =
                scaleOut.shares().get(0).missingMib() > scaleOut.shares().get(0).regionMib()
                        ? scaleOut.progress()
                        : balance.leadersEven()
                                ? "the stores are uneven"
                                : "the leaders are uneven";
        List<SchedulingBlock> pauses = new ArrayList<>();
        List<SchedulingBlock> labels = new ArrayList<>();
        for (SchedulingPause pause : SchedulingPause.read(client)) {
            (pause.kind() == SchedulingPause.Kind.LABEL ? labels : pauses)
                    .add(SchedulingBlock.of(pause));
        }
        progressAt = labels.size() < labelCount ? now : progressAt;
        labelCount = labels.size();
        List<Finding> blocks = blocks(client, pauses, stores, balance, scaleOut);
        if (!blocks.isEmpty()) {
            return restart(now, head + SchedulingWaits.describe(blocks));
        }
        recordProgress(now, stores, balance, scaleOut);
        if (operators > 0 || now - progressAt < quietMillis(scaleOut)) {
            return head
                    + (operators > 0 || balance.unfinished(0)
                            ? scaleOut.timeLeft(speed(now, scaleOut))
                            : "; waiting to see whether PD finds another move");
        }
        String repair = repairs.whyNotRepaired(client);
        if (!repair.isEmpty()) {
            return restart(now, repair);
        }
        // A label covers only some regions. A permanent one matters only if a move is missing.
        String stalled = whyStalled(client, balance, stores, schedule);
        labels.removeIf(label -> !label.temporary() && stalled.isEmpty());
        return labels.isEmpty()
                ? stalled
                : head
                        + SchedulingWaits.describe(
                                SchedulingStops.stopping(Work.REGION_BALANCE, labels));
    }

    /** Forgets the progress so far, because the schedulers cannot work now. Returns the reason. */
    private String restart(long now, String reason) {
        progressAt = now;
        knownStores = Set.of();
        return reason;
    }

    private static String silentStore(StoreLiveness stores) {
        if (!stores.in(StoreLiveness.State.UNKNOWN).isEmpty()) {
            return "PD has not received a heartbeat from every store yet";
        }
        for (long id : stores.in(StoreLiveness.State.SILENT)) {
            if (!stores.get(id).isOffline()) {
                return "store %s sends no heartbeats; next step: start it, or delete it"
                        .formatted(Long.toUnsignedString(id));
            }
        }
        return "";
    }

    private static long balanceOperators(PdClient client) {
        return client.operators().stream()
                .filter(operator -> operator.matches("(?s)\"?balance-(region|leader).*"))
                .count();
    }

    private static List<Finding> blocks(
            PdClient client,
            List<SchedulingBlock> pauses,
            StoreLiveness stores,
            StoreBalance balance,
            ScaleOut scaleOut) {
        TemporarySettings temporary = TemporarySettings.read(client);
        if (temporary.failure() != null) {
            // An unseen limit of 0 would look like a scheduler that has finished.
            return List.of(
                    stuck(
                            "not checked: " + temporary.failure().getMessage(),
                            temporary.failure().hint()));
        }
        List<SchedulingBlock> all =
                new ArrayList<>(SchedulingStops.blocksInSettings(client, temporary));
        all.addAll(SchedulingBlock.missingSchedulers(client.schedulers()));
        all.addAll(pauses);
        List<Finding> found = new ArrayList<>();
        if (!balance.regionsEven()) {
            found.addAll(SchedulingStops.stopping(Work.REGION_BALANCE, all));
            found.addAll(tinyLimits(scaleOut));
        }
        if (!balance.leadersEven()) {
            found.addAll(SchedulingStops.stopping(Work.LEADER_BALANCE, all));
        }
        if (found.isEmpty()) {
            SchedulingStops.all(client, stores).stream()
                    .filter(stop -> stop.cause().equals("halted"))
                    .forEach(found::add);
        }
        return found.stream().distinct().toList();
    }

    private static List<Finding> tinyLimits(ScaleOut scaleOut) {
        return scaleOut.shares().stream()
                .filter(share -> Math.abs(share.missingMib()) > share.regionMib())
                .filter(share -> scaleOut.rate(share) > 0 && scaleOut.rate(share) < RATE_MIN)
                .limit(1)
                .map(share -> {
                    String id = Long.toUnsignedString(share.store());
                    String type = ScaleOut.limitType(share);
                    return stuck(
                            "the "
                                    + type
                                    + " store limit of store "
                                    + id
                                    + " is below 1 per minute",
                            "pdctl store limit " + id + " 15 " + type);
                })
                .toList();
    }

    /** Counts only a new minimum as progress, because splits and hot regions never stop moving. */
    private void recordProgress(
            long now, StoreLiveness stores, StoreBalance balance, ScaleOut scaleOut) {
        if (!knownStores.equals(stores.states().keySet())) {
            knownStores = Set.copyOf(stores.states().keySet());
            leastRegionSpread = Double.POSITIVE_INFINITY;
            leastLeaderSpread = Double.POSITIVE_INFINITY;
            movingSince = now;
            missingAtStart = scaleOut.missingMib();
        }
        if (balance.regionSpread() < leastRegionSpread - scaleOut.shares().get(0).regionMib() / 2) {
            leastRegionSpread = balance.regionSpread();
            progressAt = now;
        }
        if (balance.leaderSpread() < leastLeaderSpread - 1) {
            leastLeaderSpread = balance.leaderSpread();
            progressAt = now;
        }
        progressAt = balance.throttled() ? now : progressAt;
    }

    /** Returns 0 at first, because the store limits allow a burst that does not last. */
    private double speed(long now, ScaleOut scaleOut) {
        long elapsed = now - movingSince;
        return elapsed < 2 * QUIET_MILLIS
                ? 0
                : Math.max(0, missingAtStart - scaleOut.missingMib()) * 1_000 / elapsed;
    }

    /** Adds the time in which the lowest store limit allows another move. */
    private static long quietMillis(ScaleOut scaleOut) {
        double lowest =
                scaleOut.shares().stream()
                        .mapToDouble(scaleOut::rate)
                        .filter(rate -> rate >= RATE_MIN)
                        .min()
                        .orElse(Double.POSITIVE_INFINITY);
        return QUIET_MILLIS + (long) (90_000 / lowest);
    }

    /** Returns why the idle schedulers have not finished, or an empty string if they have. */
    private static String whyStalled(
            PdClient client,
            StoreBalance balance,
            StoreLiveness stores,
            ConfigApi.Schedule schedule) {
        long empty = StoreBalance.emptyRegions(client);
        ScaleOut left = new ScaleOut(balance.shares(empty), null);
        Share emptiest = left.shares().get(0);
        if (!balance.unfinished(empty) && !emptiest.nearlyEmpty()) {
            return "";
        }
        String id = Long.toUnsignedString(emptiest.store());
        double free = 1 - stores.get(emptiest.store()).usedShare();
        Finding cause;
        if (free < 1 - schedule.lowSpaceRatio()) {
            cause =
                    stuck(
                            "its disk usage is above low-space-ratio",
                            "free disk space on store " + id);
        } else if (schedule.tolerantSizeRatio() > 0 && !balance.unfinished(empty)) {
            cause =
                    stuck(
                            "tolerant-size-ratio allows the difference",
                            "pdctl config set tolerant-size-ratio 0");
        } else {
            cause =
                    stuck(
                            "PD moves no region there",
                            ServerProgram.of(client) == ServerProgram.PD_NODE
                                    ? "pdctl explain store " + id
                                    : "pdctl scheduler describe balance-region-scheduler");
        }
        return left.progress() + SchedulingWaits.describe(List.of(cause));
    }

    private static Finding stuck(String reason, String step) {
        return Finding.of("balance", reason, "", true, step);
    }
}
