package org.pdtoolkit.net.observe;

import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/**
 * Records gRPC metrics for a port, under the names that etcd and gRPC dashboards use.
 *
 * <p>Only registered methods get labels, because a client could send any number of unknown method
 * names. Thread-safe.
 */
public final class RpcMetrics extends ServerStreamTracer.Factory {
    private static final String[] LABELS = {"grpc_service", "grpc_method", "grpc_type"};

    /**
     * The TSO method. Once its call has started, its messages bypass gRPC's tracers and are counted
     * through {@link #received} and {@link #sent}.
     */
    private static final String PASSING = "pdpb.PD/Tso";

    /**
     * The upper bound of the first latency histogram bucket. The buckets range from 0.5 ms to 8 s.
     */
    private static final long FIRST_NANOS = 500_000;

    private static final int BOUNDS = 15;

    private final Counters received = new Counters(LABELS);
    private final Histograms durations =
            new Histograms(() -> Histogram.ofDurations(FIRST_NANOS, BOUNDS), LABELS);
    private final LongAdder receivedBytes = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final Map<String, Method> methods;

    /** The metrics of the TSO method ({@link #PASSING}), or null if this port does not serve it. */
    private final Method passing;

    public RpcMetrics(List<BindableService> services, MetricRegistry metrics) {
        metrics.counter(
                        "etcd_network_client_grpc_received_bytes_total",
                        "The total number of bytes received from grpc clients.",
                        receivedBytes::sum)
                .counter(
                        "etcd_network_client_grpc_sent_bytes_total",
                        "The total number of bytes sent to grpc clients.",
                        sentBytes::sum)
                .counters(
                        "grpc_server_msg_received_total",
                        "Total number of gRPC messages received, including each message"
                                + " of a stream.",
                        received)
                .histograms(
                        "grpc_server_handling_seconds",
                        "Duration of gRPC calls in seconds, including long-lived streams.",
                        durations);
        Map<String, Method> found = new HashMap<>();
        for (BindableService service : services) {
            for (ServerMethodDefinition<?, ?> method : service.bindService().getMethods()) {
                MethodDescriptor<?, ?> descriptor = method.getMethodDescriptor();
                found.put(descriptor.getFullMethodName(), new Method(descriptor, metrics));
            }
        }
        this.methods = Map.copyOf(found);
        this.passing = methods.get(PASSING);
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        Method method = methods.get(fullMethodName);
        if (method != null) {
            method.started.increment();
        }
        return new Call(method);
    }

    /** Counts a request that bypasses gRPC. */
    public void received(long bytes) {
        receivedBytes.add(bytes);
        if (passing != null) {
            passing.calls().received().increment();
        }
    }

    /** Counts a response that bypasses gRPC. */
    public void sent(long bytes) {
        sentBytes.add(bytes);
    }

    private record Calls(LongAdder received, Histogram durations) {}

    /** The metrics of one method, with a counter for each status code seen so far. */
    private final class Method {
        private final LongAdder started = new LongAdder();
        private final Map<Status.Code, LongAdder> handled = new ConcurrentHashMap<>();
        private final Map<String, String> labels;
        private final MetricRegistry metrics;

        /**
         * The call counter and latency histogram. Created on the first call, because most methods
         * are never called.
         */
        private volatile Calls calls;

        Method(MethodDescriptor<?, ?> descriptor, MetricRegistry metrics) {
            this.metrics = metrics;
            this.labels =
                    Map.of(
                            "grpc_service", String.valueOf(descriptor.getServiceName()),
                            "grpc_method", String.valueOf(descriptor.getBareMethodName()),
                            "grpc_type", type(descriptor.getType()));
            metrics.counter(
                    "grpc_server_started_total",
                    "Total number of RPCs started on the server.",
                    labels,
                    started::sum);
            handled.put(Status.Code.OK, register(Status.Code.OK));
        }

        Calls calls() {
            Calls known = calls;
            if (known == null) {
                String[] values = new String[LABELS.length];
                Arrays.setAll(values, i -> labels.get(LABELS[i]));
                known = new Calls(received.of(values), durations.of(values));
                calls = known;
            }
            return known;
        }

        void ended(Status.Code code, long nanos) {
            handled.computeIfAbsent(code, this::register).increment();
            calls().durations().record(nanos);
        }

        private LongAdder register(Status.Code code) {
            LongAdder count = new LongAdder();
            Map<String, String> withCode = new HashMap<>(labels);
            withCode.put("grpc_code", goName(code));
            metrics.counter(
                    "grpc_server_handled_total",
                    "Total number of RPCs completed on the server, regardless of success or"
                            + " failure.",
                    withCode,
                    count::sum);
            return count;
        }
    }

    private static String type(MethodDescriptor.MethodType type) {
        return switch (type) {
            case UNARY -> "unary";
            case CLIENT_STREAMING -> "client_stream";
            case SERVER_STREAMING -> "server_stream";
            case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
        };
    }

    /**
     * Returns grpc-go's name for a code, such as {@code DeadlineExceeded}. OK and CANCELLED are
     * special cases.
     */
    private static String goName(Status.Code code) {
        if (code == Status.Code.OK) {
            return "OK";
        }
        if (code == Status.Code.CANCELLED) {
            return "Canceled";
        }
        StringBuilder name = new StringBuilder();
        for (String word : code.name().split("_")) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }

    /**
     * Traces one call. Its {@code method} is null if the client called a method that this port does
     * not serve.
     */
    private final class Call extends ServerStreamTracer {
        private final Method method;
        private final long startNanos = System.nanoTime();

        Call(Method method) {
            this.method = method;
        }

        @Override
        public void inboundMessage(int number) {
            if (method != null) {
                method.calls().received().increment();
            }
        }

        @Override
        public void inboundWireSize(long bytes) {
            receivedBytes.add(Math.max(0, bytes));
        }

        @Override
        public void outboundWireSize(long bytes) {
            sentBytes.add(Math.max(0, bytes));
        }

        @Override
        public void streamClosed(Status status) {
            if (method != null) {
                method.ended(status.getCode(), System.nanoTime() - startNanos);
            }
        }
    }
}
