package org.pdtoolkit.cluster.resource;

import java.util.Map;
import org.pdtoolkit.wire.resource_manager.Consumption;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;

/**
 * The state of one resource group, for metrics.
 *
 * @param settings the group with its token balance
 * @param demand the request units per second that its clients ask for
 * @param overrideFillRate the fill rate that a service limit imposes; negative if none
 * @param overrideBurst the burst limit that a service limit imposes; negative if none
 * @param readPeak the most read request units reported in one second of the last 20 s period
 * @param writePeak the same for write request units
 */
public record GroupReport(
        GroupId id,
        ResourceGroup settings,
        double demand,
        double overrideFillRate,
        double overrideBurst,
        double readPeak,
        double writePeak,
        Map<Workload, Totals> consumption) {
    /** The source of consumption. */
    public enum Workload {
        FOREGROUND,
        BACKGROUND,
        TIFLASH
    }

    /**
     * The consumption of one workload since this member became PD leader.
     *
     * @param sqlUnits the request units that {@code sqlCpuMillis} costs
     */
    public record Totals(
            Consumption reported, double kvCpuMillis, double sqlCpuMillis, double sqlUnits) {}
}
