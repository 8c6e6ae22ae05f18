package org.pdtoolkit.cluster.access;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.KeyRange;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.kv.OpResult;
import org.pdtoolkit.kv.ReplicatedKv;

/**
 * Finds the TiDB server behind an audited request. TiDB does not identify itself, so the caller's
 * IP address is compared with the addresses that live TiDB servers have registered in etcd.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class TidbCallers {
    private static final String TOPOLOGY = "/topology/tidb/";

    /** The leased key of a server. Its {@code info} key remains after a crash. */
    private static final Pattern ALIVE =
            Pattern.compile(TOPOLOGY + "(\\[?([\\w.:-]{1,100}?)]?:\\d{1,5})/ttl");

    private static final int SERVERS_MAX = 4;

    private final ReplicatedKv kv;

    public TidbCallers(ReplicatedKv kv) {
        this.kv = kv;
    }

    /**
     * Returns the SQL addresses of the TiDB servers on the caller's host, separated by commas. The
     * result is empty if there is none, or if TiDB would not send this request. Never fails.
     */
    public CompletableFuture<String> find(AuditRecord.Request request) {
        boolean plausible =
                request.program().startsWith("pd-http-client")
                        || request.program().startsWith("tidb-")
                        || request.target().startsWith("/resource_manager.")
                        // SET CONFIG uses a plain HTTP client.
                        || (request.program().startsWith("Go-http-client/")
                                && request.target().equals("/pd/api/v1/config"));
        if (!plausible) {
            return CompletableFuture.completedFuture("");
        }
        return topology()
                .thenApply(found ->
                        found.pairs().stream()
                                .map(pair -> ALIVE.matcher(pair.key().toUtf8()))
                                .filter(key ->
                                        key.matches() && isHost(key.group(2), request.address()))
                                .map(key -> key.group(1))
                                .limit(SERVERS_MAX)
                                .collect(Collectors.joining(",")))
                .exceptionally(unavailable -> "");
    }

    /** Returns whether any live TiDB server is registered. Fails if the store cannot be read. */
    public CompletableFuture<Boolean> anyAlive() {
        return topology()
                .thenApply(found ->
                        found.pairs().stream()
                                .anyMatch(pair -> pair.key().toUtf8().endsWith("/ttl")));
    }

    private CompletableFuture<OpResult.Range> topology() {
        return CompletableFuture.completedFuture(KeyRange.prefix(Bytes.utf8(TOPOLOGY)))
                .thenCompose(keys -> kv.range(Op.Range.of(keys).asSerializable()));
    }

    /** Compares without a DNS lookup. Go and Java write IPv6 addresses differently. */
    private static boolean isHost(String registered, String address) {
        if (!registered.contains(":") || !address.matches("[\\p{XDigit}.]*:[\\p{XDigit}:.]*")) {
            return address.equals(registered.equals("localhost") ? "127.0.0.1" : registered);
        }
        try {
            return InetAddress.getByName("[" + registered + "]")
                    .equals(InetAddress.getByName("[" + address + "]"));
        } catch (UnknownHostException malformed) {
            return false;
        }
    }
}
