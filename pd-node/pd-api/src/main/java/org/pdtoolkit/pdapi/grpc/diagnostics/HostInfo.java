package org.pdtoolkit.pdapi.grpc.diagnostics;

import io.netty.util.NetUtil;
import java.io.File;
import java.io.IOException;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoItem;

/** Describes the host for {@code cluster_hardware} and {@code cluster_systeminfo}. */
final class HostInfo {
    private static final Logger LOG = LogManager.getLogger(HostInfo.class);
    private static final String SYSCTL = "/proc/sys";

    private final HostFiles host;

    HostInfo(HostFiles host) {
        this.host = host;
    }

    List<ServerInfoItem> hardware() {
        List<Item> items = new ArrayList<>(List.of(cpu()));
        Long memory = host.memory().get("MemTotal");
        if (memory != null) {
            items.add(new Item("memory", "memory").add("capacity", memory));
        }
        for (String line : host.lines("/proc/self/mounts")) {
            List<String> mount = List.of(line.split(" "));
            if (mount.get(0).startsWith("/dev/")) {
                addDisk(items, mount);
            }
        }
        try {
            for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
                items.add(network(device));
            }
        } catch (SocketException e) {
            LOG.debug("cannot list the network interfaces: {}", e.toString());
        }
        return items.stream().map(Item::build).toList();
    }

    private Item cpu() {
        Map<String, String> latest = new HashMap<>();
        Set<String> cores = new HashSet<>();
        for (String line : host.lines("/proc/cpuinfo")) {
            String[] field = line.split(":", 2);
            latest.put(field[0].strip(), field[field.length - 1].strip());
            if (line.startsWith("core id")) {
                cores.add(latest.get("physical id") + "/" + latest.get("core id"));
            }
        }
        int logical = Runtime.getRuntime().availableProcessors();
        // As in PD, architectures have Go's names and the frequency has two decimals.
        return new Item("cpu", "cpu")
                .add("cpu-arch", System.getProperty("os.arch").replace("aarch64", "arm64"))
                .add("cpu-logical-cores", logical)
                .add("cpu-physical-cores", cores.isEmpty() ? logical : cores.size())
                .add(
                        "cpu-frequency",
                        latest.getOrDefault("cpu MHz", "0.00").replaceFirst("(\\...).*", "$1")
                                + "MHz")
                .add("cache", latest.getOrDefault("cache size", "0").replace(" KB", ""));
    }

    private void addDisk(List<Item> items, List<String> mount) {
        String path = mount.get(1).replace("\\040", " ").replace("\\134", "\\");
        File disk = host.resolve(path).toFile();
        long total = disk.getTotalSpace();
        long free = disk.getUsableSpace();
        long used = total - disk.getFreeSpace();
        if (total > 0) {
            items.add(
                    new Item("disk", mount.get(0).substring("/dev/".length()))
                            .add("fstype", mount.get(2))
                            .add("opts", mount.get(3))
                            .add("path", path)
                            .add("total", total)
                            .add("free", free)
                            .add("used", used)
                            .addDecimal("free-percent", (double) free / (used + free))
                            .addDecimal("used-percent", (double) used / (used + free)));
        }
    }

    private static Item network(NetworkInterface device) throws SocketException {
        byte[] mac = device.getHardwareAddress();
        StringJoiner addresses = new StringJoiner(",");
        boolean broadcast = false;
        for (InterfaceAddress address : device.getInterfaceAddresses()) {
            addresses.add(
                    NetUtil.toAddressString(address.getAddress())
                            + "/"
                            + address.getNetworkPrefixLength());
            broadcast |= address.getBroadcast() != null;
        }
        return new Item("net", device.getName())
                .add("mac", mac == null ? "" : HexFormat.ofDelimiter(":").formatHex(mac))
                .add("is-up", device.isUp())
                .add("is-broadcast", broadcast)
                .add("is-multicast", device.supportsMulticast())
                .add("is-loopback", device.isLoopback())
                .add("is-point-to-point", device.isPointToPoint())
                .add("addresses", addresses);
    }

    List<ServerInfoItem> system() {
        Item sysctl = new Item("system", "sysctl");
        addSysctls(sysctl, host.resolve(SYSCTL));
        Item kernel = new Item("system", "kernel");
        host.read("/sys/kernel/mm/transparent_hugepage/enabled")
                .ifPresent(mode -> kernel.add("transparent_hugepage_enabled", mode));
        return List.of(sysctl.build(), kernel.build());
    }

    /**
     * Adds the settings that every user may read. A node that runs as root could also read secrets
     * such as {@code net.ipv4.tcp_fastopen_key}.
     */
    private void addSysctls(Item sysctl, Path path) {
        try {
            PosixFileAttributes file =
                    Files.readAttributes(
                            path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (file.isDirectory()) {
                try (Stream<Path> children = Files.list(path)) {
                    children.sorted().forEach(child -> addSysctls(sysctl, child));
                }
            } else if (file.permissions().contains(PosixFilePermission.OTHERS_READ)) {
                String name = host.resolve(SYSCTL).relativize(path).toString();
                host.read(SYSCTL + "/" + name)
                        .ifPresent(value -> sysctl.add(name.replace('/', '.'), value));
            }
        } catch (IOException e) {
            LOG.debug("cannot read {}: {}", path, e.toString());
        }
    }
}
