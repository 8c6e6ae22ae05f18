package org.pdtoolkit.cluster.resource;

import java.util.EnumMap;
import java.util.Map;
import org.pdtoolkit.cluster.resource.GroupReport.Totals;
import org.pdtoolkit.cluster.resource.GroupReport.Workload;
import org.pdtoolkit.wire.resource_manager.Consumption;

/**
 * Sums the consumption that clients report for one group, for metrics. Unlike the group's
 * statistics, the sums are kept by workload and are not persisted.
 *
 * <p>Not thread-safe. Source: {@code pkg/mcs/resourcemanager/server/metrics.go} in PD.
 */
final class ConsumptionMeter {
    /** As in PD, the sums are dropped when the group has been idle for this long. */
    private static final long IDLE_MILLIS = 20 * 60_000;

    private static final int PEAK_PERIOD_SECONDS = 20;

    private final Map<Workload, Sums> workloads = new EnumMap<>(Workload.class);
    private final Peak readPeak = new Peak();
    private final Peak writePeak = new Peak();
    private long lastMillis;

    private static final class Sums {
        private final Consumption.Builder reported = Consumption.newBuilder();
        private double kvCpuMillis;
        private double sqlCpuMillis;
        private double sqlUnits;

        /** The SQL CPU time that is not yet included in {@link #sqlUnits}. */
        private double unpricedMillis;
    }

    /** The highest sum of one second, in the current period and in the one before. */
    private static final class Peak {
        private long second;
        private double sum;
        private double current;
        private double previous;

        void add(double amount, long nowMillis) {
            advance(nowMillis);
            sum += amount;
            current = Math.max(current, sum);
        }

        double ofLastPeriod(long nowMillis) {
            advance(nowMillis);
            return previous;
        }

        private void advance(long nowMillis) {
            long now = nowMillis / 1_000;
            long periods = now / PEAK_PERIOD_SECONDS - second / PEAK_PERIOD_SECONDS;
            if (periods != 0) {
                previous = periods == 1 ? current : 0;
                current = 0;
            }
            if (now != second) {
                second = now;
                sum = 0;
            }
        }
    }

    void add(Workload workload, Consumption more, long nowMillis) {
        Sums sums = workloads.computeIfAbsent(workload, absent -> new Sums());
        TokenAmounts.add(sums.reported, more);
        double cpu = TokenAmounts.quantity(more.getTotalCpuTimeMs());
        if (cpu > 0) {
            double sql = TokenAmounts.quantity(more.getSqlLayerCpuTimeMs());
            sums.sqlCpuMillis += sql;
            sums.unpricedMillis += sql;
            sums.kvCpuMillis += Math.max(0, cpu - sql);
        }
        readPeak.add(TokenAmounts.quantity(more.getRRU()), nowMillis);
        writePeak.add(TokenAmounts.quantity(more.getWRU()), nowMillis);

        lastMillis = nowMillis;
    }

    /** Returns the time of the last report, or 0. */
    long lastMillis() {
        return lastMillis;
    }

    /**
     * Returns the sums by workload.
     *
     * @param cpuCost request units per millisecond, for the SQL CPU time since the last call
     */
    Map<Workload, Totals> totals(double cpuCost, long nowMillis) {
        if (nowMillis - lastMillis > IDLE_MILLIS) {
            workloads.clear();
        }
        Map<Workload, Totals> totals = new EnumMap<>(Workload.class);
        workloads.forEach((workload, sums) -> {
            sums.sqlUnits += sums.unpricedMillis * cpuCost;
            sums.unpricedMillis = 0;
            totals.put(
                    workload,
                    new Totals(
                            sums.reported.build(),
                            sums.kvCpuMillis,
                            sums.sqlCpuMillis,
                            sums.sqlUnits));
        });
        return totals;
    }

    double readPeak(long nowMillis) {
        return readPeak.ofLastPeriod(nowMillis);
    }

    double writePeak(long nowMillis) {
        return writePeak.ofLastPeriod(nowMillis);
    }
}
