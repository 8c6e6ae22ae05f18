package org.pdtoolkit.ctl.tidb;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pdtoolkit.api.GcApi.Component;
import org.pdtoolkit.api.GcApi.SafePoints;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.text.Times;
import org.pdtoolkit.ctl.text.Words;

/** Names the changefeed, backup task or TiDB server that holds GC back. Not thread-safe. */
public final class GcHolders {
    static final String MIN_START_TS = "/tidb/server/minstartts/";

    /** TiCDC's service id has the name of its cluster, and etcd's cluster id. */
    private static final Pattern TICDC = Pattern.compile("ticdc-(.+)-\\d+");

    private static final Pattern STARTING =
            Pattern.compile("ticdc-.*\\d-(creating|resuming|initializing)-(?:default_)?(.+)");
    private static final String PAUSED_BACKUP = "_pause_safepoint";
    private static final int NAMES_MAX = 5;

    /** The oldest transaction of a TiDB server, which is named by its SQL address if possible. */
    public record Transaction(String server, long startTs) {}

    private record Changefeed(String name, String state, long checkpoint) {}

    private final Connection connection;
    private final Map<String, Map<String, Component>> records = new HashMap<>();

    public GcHolders(Connection connection) {
        this.connection = connection;
    }

    /** Returns the TiCDC cluster that renews a service safe point, or an empty string. */
    public static String ticdcCluster(String service) {
        Matcher id = TICDC.matcher(service);
        return id.matches() && !STARTING.matcher(service).matches() ? id.group(1) : "";
    }

    /** Returns whether a service is a paused log backup, whose safe point is never renewed. */
    public static boolean isPausedBackup(String service) {
        return service.endsWith(PAUSED_BACKUP);
    }

    /**
     * Returns the owner of a safe point or barrier, such as {@code changefeed orders}; empty if
     * unknown.
     */
    public String owner(String service, long ts) {
        Matcher starting = STARTING.matcher(service);
        if (starting.matches()) {
            return "changefeed "
                    + starting.group(2).replace('_', '/')
                    + " ("
                    + starting.group(1)
                    + ")";
        }
        if (isPausedBackup(service)) {
            return "log backup task "
                    + service.substring(0, service.length() - PAUSED_BACKUP.length())
                    + " (paused)";
        }
        if (!ticdcCluster(service).isEmpty()) {
            return list("changefeed", changefeeds(ticdcCluster(service), ts));
        }
        if (service.equals("log-backup-coordinator")) {
            return list(
                    "log backup task",
                    read(ComponentRecords.LOG_BACKUPS).keySet().stream()
                            .map(key -> key.substring(ComponentRecords.LOG_BACKUPS.length()))
                            .toList());
        }
        if (service.equals(SafePoints.WORKER)) {
            // TiDB's GC worker stops just before the oldest transaction.
            return Cancellation.orElse(
                    () ->
                            oldestTransaction("")
                                    .filter(one -> one.startTs() == ts || one.startTs() == ts + 1)
                                    .map(one -> "a transaction on the TiDB server " + one.server())
                                    .orElse(""),
                    "");
        }
        return switch (service.replaceFirst("(?s)[-_].+", "-")) {
            case "br-" -> "a BR backup or restore";
            case "lightning-" -> "a Lightning import";
            case "dumpling-" -> "a Dumpling export";
            default -> "";
        };
    }

    /**
     * Returns the changefeeds that are at least half as far behind as the safe point, oldest first.
     */
    private List<String> changefeeds(String cluster, long ts) {
        String prefix = ComponentRecords.CHANGEFEEDS + cluster + "/";
        Instant point = Times.ofTso(ts);
        Instant halfway = point.plus(Duration.between(point, connection.now()).dividedBy(2));
        Map<String, Component> all = read(ComponentRecords.CHANGEFEEDS);
        List<Changefeed> feeds = new ArrayList<>();
        all.forEach((key, status) -> {
            if (key.startsWith(prefix) && key.contains(ComponentRecords.STATUS)) {
                String name = key.substring(prefix.length()).replace(ComponentRecords.STATUS, "/");
                Component info =
                        all.getOrDefault(
                                key.replace(ComponentRecords.STATUS, "/changefeed/info/"),
                                Component.EMPTY);
                feeds.add(
                        new Changefeed(
                                name.replaceFirst("^default/", ""),
                                info.state(),
                                status.checkpointTs()));
            }
        });
        return feeds.stream()
                .filter(feed -> !feed.state().matches("finished|removed"))
                .filter(feed ->
                        feed.checkpoint() >= ts && !Times.ofTso(feed.checkpoint()).isAfter(halfway))
                .sorted(Comparator.comparingLong(Changefeed::checkpoint))
                .map(feed ->
                        feed.name()
                                + (feed.state().matches("|normal")
                                        ? ""
                                        : " (" + feed.state() + ")"))
                .toList();
    }

    private static String list(String noun, List<String> names) {
        return names.isEmpty()
                ? ""
                : noun + (names.size() > 1 ? "s " : " ") + Words.first(names, NAMES_MAX);
    }

    /**
     * Returns the oldest transaction of all TiDB servers, or throws if they cannot be read.
     *
     * @param namespace the prefix of a keyspace's etcd keys; empty for none
     */
    public Optional<Transaction> oldestTransaction(String namespace) {
        String prefix = namespace + MIN_START_TS;
        return ComponentRecords.read(connection, prefix).entrySet().stream()
                .map(one ->
                        new Transaction(
                                one.getKey().substring(prefix.length()), one.getValue().startTs()))
                .filter(one -> one.startTs() > 0)
                .min(Comparator.comparingLong(Transaction::startTs))
                .map(one -> {
                    String key = namespace + "/tidb/server/info/" + one.server();
                    Component info = read(key).getOrDefault(key, Component.EMPTY);
                    return new Transaction(
                            TidbServers.address(info.ip(), info.listeningPort())
                                    .orElse(one.server()),
                            one.startTs());
                });
    }

    private Map<String, Component> read(String prefix) {
        return records.computeIfAbsent(
                prefix,
                unread ->
                        Cancellation.orElse(
                                () -> ComponentRecords.read(connection, prefix), Map.of()));
    }
}
