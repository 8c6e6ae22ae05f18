package org.pdtoolkit.server.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MembersResolverTest {
    private static final String NONE = "none";

    private final Endpoints endpoints =
            new Endpoints(Duration.ofSeconds(5), () -> 0, new Random(1), url -> false);
    private final SynchronizationContext context =
            new SynchronizationContext((thread, error) -> fail(error));
    private final MembersResolver resolver = new MembersResolver(endpoints, context);
    private final List<String> delivered = new CopyOnWriteArrayList<>();

    /** Runs once on another thread, after the resolver has read the endpoints. */
    private final AtomicReference<Runnable> beforeDelivery = new AtomicReference<>(() -> {});

    private final class Recorder extends NameResolver.Listener2 {
        @Override
        public void onResult(NameResolver.ResolutionResult result) {
            EquivalentAddressGroup first = result.getAddressesOrError().getValue().get(0);
            deliver(first.getAttributes().get(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE));
        }

        @Override
        public void onError(Status error) {
            deliver(NONE);
        }

        private void deliver(String member) {
            CompletableFuture.runAsync(beforeDelivery.getAndSet(() -> {})).join();
            delivered.add(member);
        }
    }

    private void setMember(String member) {
        endpoints.update(member.equals(NONE) ? List.of() : List.of(URI.create("http://" + member)));
    }

    @ParameterizedTest
    @CsvSource({"none, 127.0.0.1:1", "127.0.0.1:1, 127.0.0.1:2", "127.0.0.1:1, none"})
    void aChangeDuringTheStartIsDeliveredLast(String before, String after) {
        setMember(before);
        beforeDelivery.set(() -> setMember(after));

        context.execute(() -> resolver.start(new Recorder()));

        assertEquals(List.of(before, after), delivered);
    }

    @Test
    void aChangeDuringARefreshIsDeliveredLast() {
        context.execute(() -> resolver.start(new Recorder()));
        beforeDelivery.set(() -> setMember("127.0.0.1:1"));

        context.execute(resolver::refresh);

        assertEquals(List.of(NONE, NONE, "127.0.0.1:1"), delivered);
    }

    @Test
    void aChangeAfterTheShutdownIsNotDelivered() {
        context.execute(() -> resolver.start(new Recorder()));
        context.execute(resolver::shutdown);

        setMember("127.0.0.1:1");

        assertEquals(List.of(NONE), delivered);
    }
}
