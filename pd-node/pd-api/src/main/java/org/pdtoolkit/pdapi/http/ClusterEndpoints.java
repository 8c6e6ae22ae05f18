package org.pdtoolkit.pdapi.http;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.pdtoolkit.api.ClusterApi;
import org.pdtoolkit.api.MemberApi;
import org.pdtoolkit.net.port.HttpCall;
import org.pdtoolkit.net.port.HttpReply;
import org.pdtoolkit.net.port.NodeInfo;
import org.pdtoolkit.net.rest.HttpEndpoint;
import org.pdtoolkit.net.rest.HttpEndpoints;
import org.pdtoolkit.net.rest.HttpResponses;
import org.pdtoolkit.net.rest.Router;
import org.pdtoolkit.placement.PdCluster;

/** Serves the cluster's ID and status, and this node's version, status and ping endpoints. */
public final class ClusterEndpoints implements HttpEndpoints {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final String NEVER = "0001-01-01T00:00:00Z";

    /** The header of a ping response from a member that runs, but must not count as healthy. */
    static final String STORAGE_DAMAGED = "PD-Storage-Damaged";

    /** RFC 3339, without trailing zeros in the fraction. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .appendPattern("uuuu-MM-dd'T'HH:mm:ss")
                    .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                    .appendLiteral('Z')
                    .toFormatter(Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final PdCluster cluster;
    private final Supplier<NodeInfo> node;
    private final IntSupplier maxReplicas;
    private final BooleanSupplier damaged;
    private final Supplier<CompletionStage<Boolean>> initialized;

    /**
     * Creates the endpoints.
     *
     * @param maxReplicas returns {@code replication.max-replicas}
     * @param damaged returns whether this member has left the cluster because of damaged storage
     * @param initialized returns whether a running cluster has replicated or split its first region
     */
    public ClusterEndpoints(
            PdCluster cluster,
            Supplier<NodeInfo> node,
            IntSupplier maxReplicas,
            BooleanSupplier damaged,
            Supplier<CompletionStage<Boolean>> initialized) {
        this.initialized = initialized;
        this.damaged = damaged;
        this.cluster = cluster;
        this.node = node;
        this.maxReplicas = maxReplicas;
    }

    @Override
    public void addTo(Router router) {
        HttpReply here =
                HttpReply.empty(200).with(PdApi.MEMBER_NAME, PdApi.headerValue(node.get().name()));
        HttpEndpoint ping =
                (call, variables) ->
                        done(damaged.getAsBoolean() ? here.with(STORAGE_DAMAGED, "true") : here);
        router.add(ClusterApi.CLUSTER, this::cluster)
                .add(ClusterApi.STATUS, this::clusterStatus)
                .add(MemberApi.VERSION, this::version)
                .add(MemberApi.STATUS, this::status)
                .add(MemberApi.PING, ping)
                .add(MemberApi.OLD_PING, ping);
    }

    private CompletionStage<HttpReply> cluster(HttpCall call, List<String> variables) {
        return done(
                HttpResponses.ok(
                        new ClusterApi.Cluster(cluster.clusterId(), maxReplicas.getAsInt())));
    }

    private CompletionStage<HttpReply> clusterStatus(HttpCall call, List<String> variables) {
        String bootstrapTime = time(cluster.bootstrapTimeNanos());
        // Only a cluster with many regions is still loading them when a request arrives.
        CompletionStage<Boolean> replicated =
                cluster.bootstrapped()
                        ? initialized.get()
                        : CompletableFuture.completedFuture(cluster.bootstrappedWithoutRegions());
        return replicated.thenApply(
                value -> HttpResponses.ok(new ClusterApi.ClusterStatus(bootstrapTime, value, "")));
    }

    private CompletionStage<HttpReply> version(HttpCall call, List<String> variables) {
        return done(HttpResponses.ok(new MemberApi.Version(node.get().version(), "", "", "")));
    }

    private CompletionStage<HttpReply> status(HttpCall call, List<String> variables) {
        NodeInfo info = node.get();
        return done(
                HttpResponses.ok(
                        new MemberApi.BuildStatus(
                                info.buildTime(),
                                info.version(),
                                info.gitHash(),
                                info.startTimestampSeconds(),
                                "Classic")));
    }

    /**
     * Formats a time as Go's JSON encoder does.
     *
     * @param unixNanos the time, or 0 for Go's zero time
     */
    public static String time(long unixNanos) {
        return unixNanos == 0
                ? NEVER
                : TIME.format(
                        Instant.ofEpochSecond(
                                Math.floorDiv(unixNanos, NANOS_PER_SECOND),
                                Math.floorMod(unixNanos, NANOS_PER_SECOND)));
    }

    private static CompletionStage<HttpReply> done(HttpReply reply) {
        return CompletableFuture.completedFuture(reply);
    }
}
