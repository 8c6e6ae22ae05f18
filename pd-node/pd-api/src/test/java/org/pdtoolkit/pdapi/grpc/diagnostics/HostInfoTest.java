package org.pdtoolkit.pdapi.grpc.diagnostics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoItem;

/** Describes a host whose {@code /proc} is a directory with known values. */
class HostInfoTest {
    private static final String MEMORY =
            """
            MemTotal:  1000 kB
            MemFree:  100 kB
            MemAvailable:  250 kB
            SwapTotal:  0 kB
            SwapFree:  0 kB
            HugePages_Total:  0
            """;

    @TempDir private Path root;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        Path file = Files.writeString(root.resolve(name), text);
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static Map<String, String> byName(List<ServerInfoItem> items) {
        Map<String, String> rows = new TreeMap<>();
        for (ServerInfoItem item : items) {
            rows.put(
                    item.getTp() + " " + item.getName(),
                    item.getPairsList().stream()
                            .map(pair -> pair.getKey() + "=" + pair.getValue())
                            .collect(Collectors.joining(" ")));
        }
        return rows;
    }

    @Test
    void loadHasTheNamesAndUnitsOfPd() throws IOException {
        write("proc/meminfo", MEMORY);
        write("proc/loadavg", "0.50 1.25 2.00 1/99 7\n");
        write("proc/net/dev", "a|\nb|\n  eth0:1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16\n");
        write("proc/stat", "cpu  10 10 10 10 10 10 10 10 10 10\ncpu0 1\n");
        String unused = "7 0 loop0 0 0 0 0 0 0 0 0 0 0 0\n";
        write("proc/diskstats", unused + " 8 0 sda 1 1 1 1 1 1 1 1 1 1 1\n");
        HostLoad load = new HostLoad(new HostFiles(root));
        HostLoad.Sample before = load.sample();
        write("proc/stat", "cpu  40 11 30 45 12 13 14 15 16 10\ncpu0 1\n");
        write("proc/diskstats", unused + " 8 0 sda 2 3 4 9 6 7 8 9 9 9 9\n");

        assertEquals(
                Map.of(
                        "cpu cpu",
                        "load1=0.50 load5=1.25 load15=2.00",
                        "cpu usage",
                        "user=0.30 nice=0.01 system=0.20 idle=0.35 iowait=0.02 irq=0.03"
                                + " softirq=0.04 steal=0.05 guest=0.06 guest_nice=0.00",
                        "memory virtual",
                        "total=1024000 used=768000 free=256000 used-percent=0.75 free-percent=0.25",
                        "memory swap",
                        "total=0 used=0 free=0 used-percent=NaN free-percent=NaN",
                        "net eth0",
                        "bytes-ent=9 bytes-recv=1 packets-sent=10 packets-recv=2 errin=3 errout=11"
                                + " dropin=4 dropout=12 fifoin=5 fifoout=13",
                        "net sda",
                        "read_count/s=2.00 merged_read_count/s=4.00 write_count/s=10.00"
                                + " merged_write_count/s=12.00 read_bytes/s=3072.00"
                                + " write_bytes/s=7168.00"),
                byName(load.since(before, 0.5)));
    }

    @Test
    void hardwareCountsCoresAndListsMountedDevices() throws IOException {
        write("proc/meminfo", MEMORY);
        String thread =
                "cpu MHz\t: 2400.120\ncache size\t: 512 KB\nphysical id\t: %d\ncore id\t: 0\n\n";
        write("proc/cpuinfo", thread.formatted(0) + thread.formatted(0) + thread.formatted(1));
        Files.createDirectory(root.resolve("my data"));
        write(
                "proc/self/mounts",
                "proc /proc proc rw 0 0\n/dev/sda1 /my\\040data ext4 rw,noatime 0 0\n"
                        + "/dev/gone /gone ext4 rw 0 0\n");

        Map<String, String> rows = byName(new HostInfo(new HostFiles(root)).hardware());
        rows.keySet().removeIf(name -> name.startsWith("net "));
        assertEquals(List.of("cpu cpu", "disk sda1", "memory memory"), List.copyOf(rows.keySet()));
        String cpu = rows.get("cpu cpu");
        assertTrue(cpu.endsWith("cpu-physical-cores=2 cpu-frequency=2400.12MHz cache=512"), cpu);
        assertEquals("capacity=1024000", rows.get("memory memory"));
        String disk = rows.get("disk sda1");
        assertTrue(disk.startsWith("fstype=ext4 opts=rw,noatime path=/my data total="), disk);
    }

    @Test
    void systemLeavesOutSettingsThatOnlyRootMayRead() throws IOException {
        write("proc/sys/vm/swappiness", "60\n");
        write("proc/sys/net/core/somaxconn", "4096\n");
        Files.setPosixFilePermissions(
                write("proc/sys/net/key", "secret"), PosixFilePermissions.fromString("rw-------"));
        write("sys/kernel/mm/transparent_hugepage/enabled", "always [never]\n");

        assertEquals(
                Map.of(
                        "system sysctl", "net.core.somaxconn=4096 vm.swappiness=60",
                        "system kernel", "transparent_hugepage_enabled=always [never]"),
                byName(new HostInfo(new HostFiles(root)).system()));
    }

    @Test
    void aHostWithoutProcHasFewerRows() {
        HostFiles host = new HostFiles(root);
        HostLoad load = new HostLoad(host);
        assertEquals(List.of(), load.since(load.sample(), 1));
        assertEquals("", byName(new HostInfo(host).system()).get("system sysctl"));
        assertTrue(byName(new HostInfo(host).hardware()).containsKey("cpu cpu"));
    }
}
