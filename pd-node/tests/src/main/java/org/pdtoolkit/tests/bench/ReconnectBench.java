package org.pdtoolkit.tests.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.tests.process.PdEndpoints;
import org.pdtoolkit.wire.pdpb.RequestHeader;

/** Measures the latency of timestamps under mutual TLS while another program reconnects. */
public final class ReconnectBench {
    private static final int SECONDS = 10;

    private ReconnectBench() {}

    /**
     * Prints the p99.9 in milliseconds, and the seconds that the other program took. Arguments: the
     * client URL; the files of the CA, the certificate and the key; the other program's command.
     */
    public static void main(String[] arguments) throws Exception {
        String url = arguments[0];
        Optional<TlsFiles> tls =
                Optional.of(
                        new TlsFiles(
                                Path.of(arguments[2]),
                                Path.of(arguments[3]),
                                Optional.of(Path.of(arguments[1]))));
        try (PdEndpoints endpoints = new PdEndpoints(List.of(url), tls)) {
            endpoints.awaitServingLeader();
            RequestHeader header =
                    RequestHeader.newBuilder().setClusterId(endpoints.clusterId()).build();
            ScheduledTimestamps.measure(url, tls, header, SECONDS / 2);
            ProcessBuilder clients =
                    new ProcessBuilder(List.of(arguments).subList(4, arguments.length)).inheritIO();
            FutureTask<Double> reconnects =
                    new FutureTask<>(() -> {
                        long began = System.nanoTime();
                        if (clients.start().waitFor() != 0) {
                            throw new IOException("not all clients could connect");
                        }
                        return Timing.millisSince(began) / 1_000;
                    });
            CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS).execute(reconnects);
            List<Double> millis = ScheduledTimestamps.measure(url, tls, header, SECONDS);
            System.out.printf(
                    Locale.ROOT, "%.1f %.1f%n", Timing.quantile(millis, 0.999), reconnects.get());
        }
    }
}
