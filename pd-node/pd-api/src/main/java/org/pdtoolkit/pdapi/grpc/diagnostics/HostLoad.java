package org.pdtoolkit.pdapi.grpc.diagnostics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoItem;

/**
 * Measures the host's load for {@code cluster_load}. Queries depend on PD's names, so two of its
 * mistakes are kept: the key {@code bytes-ent}, and the type {@code net} for disks.
 */
final class HostLoad {
    /** The columns of the {@code cpu} line in {@code /proc/stat}. */
    private static final List<String> CPU_STATES =
            List.of("user nice system idle iowait irq softirq steal guest guest_nice".split(" "));

    /** The last two states are included in user and nice. */
    private static final int DISJOINT_CPU_STATES = 8;

    private static final int SECTOR_BYTES = 512;

    private final HostFiles host;

    /** The cumulative counters from which rates are computed. */
    record Sample(List<List<String>> stat, List<List<String>> disks) {}

    HostLoad(HostFiles host) {
        this.host = host;
    }

    /** Blocks for {@code interval}. */
    List<ServerInfoItem> measure(Duration interval) {
        Sample before = sample();
        long start = System.nanoTime();
        try {
            Thread.sleep(interval.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return since(before, (System.nanoTime() - start) / 1e9);
    }

    Sample sample() {
        return new Sample(host.rows("/proc/stat"), host.rows("/proc/diskstats"));
    }

    List<ServerInfoItem> since(Sample before, double seconds) {
        Sample after = sample();
        List<Item> items = new ArrayList<>();
        for (List<String> load : host.rows("/proc/loadavg")) {
            items.add(
                    new Item("cpu", "cpu")
                            .add("load1", load.get(0))
                            .add("load5", load.get(1))
                            .add("load15", load.get(2)));
        }
        if (!before.stat().isEmpty() && !after.stat().isEmpty()) {
            items.add(cpuUsage(before.stat().get(0), after.stat().get(0)));
        }
        Map<String, Long> memory = host.memory();
        if (memory.containsKey("MemTotal")) {
            items.add(memory("virtual", memory, "MemTotal", "MemAvailable"));
            items.add(memory("swap", memory, "SwapTotal", "SwapFree"));
        }
        host.rows("/proc/net/dev").stream().skip(2).forEach(row -> items.add(network(row)));
        Map<String, List<String>> earlier = new HashMap<>();
        before.disks().forEach(row -> earlier.put(row.get(2), row));
        for (List<String> row : after.disks()) {
            boolean used = row.stream().skip(3).anyMatch(count -> !count.equals("0"));
            if (used && row.size() >= 14 && earlier.containsKey(row.get(2))) {
                items.add(disk(earlier.get(row.get(2)), row, seconds));
            }
        }
        return items.stream().map(Item::build).toList();
    }

    private static Item cpuUsage(List<String> before, List<String> after) {
        double total =
                IntStream.rangeClosed(1, DISJOINT_CPU_STATES)
                        .mapToDouble(column -> growth(before, after, column))
                        .sum();
        Item usage = new Item("cpu", "usage");
        for (int i = 0; i < CPU_STATES.size(); i++) {
            usage.addDecimal(CPU_STATES.get(i), growth(before, after, i + 1) / Math.max(1, total));
        }
        return usage;
    }

    private static Item memory(String name, Map<String, Long> sizes, String all, String unused) {
        long total = sizes.getOrDefault(all, 0L);
        long free = sizes.getOrDefault(unused, 0L);
        return new Item("memory", name)
                .add("total", total)
                .add("used", total - free)
                .add("free", free)
                .addDecimal("used-percent", (double) (total - free) / total)
                .addDecimal("free-percent", (double) free / total);
    }

    private static Item network(List<String> row) {
        // Count from the end, because an alias such as eth0:1 takes two columns.
        List<String> counts = row.subList(row.size() - 16, row.size());
        return new Item("net", String.join(":", row.subList(0, row.size() - 16)))
                .add("bytes-ent", counts.get(8))
                .add("bytes-recv", counts.get(0))
                .add("packets-sent", counts.get(9))
                .add("packets-recv", counts.get(1))
                .add("errin", counts.get(2))
                .add("errout", counts.get(10))
                .add("dropin", counts.get(3))
                .add("dropout", counts.get(11))
                .add("fifoin", counts.get(4))
                .add("fifoout", counts.get(12));
    }

    private static Item disk(List<String> before, List<String> after, double seconds) {
        return new Item("net", after.get(2))
                .addRate("read_count", growth(before, after, 3) / seconds)
                .addRate("merged_read_count", growth(before, after, 4) / seconds)
                .addRate("write_count", growth(before, after, 7) / seconds)
                .addRate("merged_write_count", growth(before, after, 8) / seconds)
                .addRate("read_bytes", growth(before, after, 5) * SECTOR_BYTES / seconds)
                .addRate("write_bytes", growth(before, after, 9) * SECTOR_BYTES / seconds);
    }

    private static double growth(List<String> before, List<String> after, int column) {
        return column >= after.size()
                ? 0
                : Math.max(
                        0,
                        Double.parseDouble(after.get(column))
                                - Double.parseDouble(before.get(column)));
    }
}
