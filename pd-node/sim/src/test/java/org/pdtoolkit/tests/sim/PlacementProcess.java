package org.pdtoolkit.tests.sim;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.net.URI;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.member.NodeRuntime;
import org.pdtoolkit.pdapi.grpc.LeaderChange;
import org.pdtoolkit.pdapi.grpc.tso.TsoCalls;
import org.pdtoolkit.pdapi.grpc.tso.TsoCounters;
import org.pdtoolkit.placement.AllocatorPeers;
import org.pdtoolkit.placement.OwnerExecutor;
import org.pdtoolkit.placement.PdDatacentres;
import org.pdtoolkit.placement.PlacementError;
import org.pdtoolkit.placement.PlacementEvent;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.TimeSource;
import org.pdtoolkit.placement.driver.PlacementDriver;
import org.pdtoolkit.wire.pdpb.PDGrpc;
import org.pdtoolkit.wire.pdpb.TsoRequest;
import org.pdtoolkit.wire.pdpb.TsoResponse;

/**
 * The PD leader election and the Tso service of one process of a {@link Node}, connected as the
 * server's PlacementWiring connects them. Requests are held and relayed by the production code.
 */
final class PlacementProcess implements AllocatorPeers {
    private static final long CALL_TIMEOUT = 1_500 * World.MILLI;

    final PlacementDriver driver;

    private final World world;
    private final Network network;
    private final Node node;
    private final int life;
    private final LeaderChange change;
    private final ServerMethodDefinition<?, ?> tso;
    private final Deque<Runnable> handlerTasks = new ArrayDeque<>();

    PlacementProcess(
            World world, Network network, Node node, TimeSource time, OwnerExecutor owner) {
        this.world = world;
        this.network = network;
        this.node = node;
        life = node.life();
        NodeRuntime runtime = node.runtime();
        Mutation mutation = node.options.mutation();
        long self = runtime.consensus().memberId();
        driver =
                new PlacementDriver(
                        SimulationOptions.placement(node, world.random::nextLong),
                        mutation.placement(runtime.kv()),
                        mutation.placement(runtime.consensus()),
                        time,
                        owner,
                        this::onEvent,
                        this);
        ScheduledExecutorService timer = world.timer(this::handle);
        change =
                new LeaderChange(
                        driver,
                        timer,
                        peer -> peer != self && !network.isConnected(node, peer),
                        node.settings.electionTimeout());
        if (runtime.storedPdClusterId() != 0) {
            change.expectLeader();
        }
        TsoCalls calls =
                new TsoCalls(
                        driver,
                        driver,
                        driver,
                        change,
                        timer,
                        new TsoCounters(),
                        new TsoCalls.Tuning(false, false),
                        leader -> new RelayChannel(leader.clientUrls().get(0)));
        tso =
                GrpcCall.methodsOf(driver, self, List.of(calls))
                        .get(PDGrpc.getTsoMethod().getFullMethodName());
    }

    void tick() {
        driver.tick();
        change.poll();
    }

    private void onEvent(PlacementEvent event) {
        if (event instanceof PlacementEvent.TransferStarted) {
            change.expectLeader();
        }
        change.poll();
    }

    /**
     * Runs a task of the Tso handlers, one at a time. Their monitors exclude nothing here, because
     * all simulated threads share one Java thread.
     */
    private void handle(Runnable task) {
        node.enter(
                life,
                () -> {
                    handlerTasks.add(task);
                    if (handlerTasks.size() == 1) {
                        while (!handlerTasks.isEmpty()) {
                            handlerTasks.peek().run();
                            handlerTasks.remove();
                        }
                    }
                });
    }

    /** A Tso stream to this process, with one request at a time. */
    final class TsoCall {
        private final GrpcCall<?, ?> call;
        private CompletableFuture<TsoResponse> response = new CompletableFuture<>();

        private TsoCall(Metadata metadata) {
            call =
                    new GrpcCall<>(
                            tso, metadata, message -> response.complete((TsoResponse) message));
            call.closed()
                    .thenAccept(status -> response.completeExceptionally(status.asException()));
        }

        boolean isOpen() {
            return node.life() == life && !call.closed().isDone();
        }

        CompletableFuture<TsoResponse> ask(TsoRequest request) {
            response = new CompletableFuture<>();
            handle(() -> call.send(request));
            return response;
        }
    }

    TsoCall openTso(Metadata metadata) {
        return new TsoCall(metadata);
    }

    @Override
    public CompletableFuture<PdDatacentres.SyncResult> syncMaxTimestamp(
            Member target, long timestamp) {
        return call(target.clientUrls(), peer -> peer.driver.syncMaxTimestamp(timestamp));
    }

    @Override
    public CompletableFuture<PdDatacentres.Registration> registerAllocator(
            Member leader, String datacentre) {
        return call(leader.clientUrls(), peer -> peer.driver.registerAllocator(datacentre));
    }

    /** Calls another member's client port, over the same faulty links as Raft's messages. */
    private <T> CompletableFuture<T> call(
            List<String> urls, Function<PlacementProcess, CompletableFuture<T>> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        BiConsumer<T, Throwable> finish =
                (value, failure) ->
                        node.enter(
                                life,
                                () -> {
                                    if (failure == null) {
                                        result.complete(value);
                                    } else {
                                        result.completeExceptionally(failure);
                                    }
                                });
        Node to = network.listeningAt(urls.stream().map(URI::create).toList());
        world.at(
                to == null ? World.MILLI : CALL_TIMEOUT,
                "call timeout",
                () -> {
                    if (!result.isDone()) {
                        finish.accept(
                                null, new PlacementException(PlacementError.STORE, "no response"));
                    }
                });
        if (to != null) {
            BiConsumer<T, Throwable> respond =
                    (value, failure) -> send(to, node, () -> finish.accept(value, failure));
            send(node, to, () -> request.apply(to.placement()).whenComplete(respond));
        }
        return result;
    }

    private void send(Node from, Node to, Runnable arrival) {
        if (!network.isCut(from, to)) {
            world.at(network.delay(), "member call", () -> to.arrive(arrival));
        }
    }

    /** Carries a relayed timestamp request to the member at a URL. */
    private final class RelayChannel extends Channel {
        private final String url;

        RelayChannel(String url) {
            this.url = url;
        }

        @Override
        public String authority() {
            return url;
        }

        @Override
        public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
            return new ClientCall<>() {
                private ClientCall.Listener<A> listener;
                private Metadata metadata;

                @Override
                public void start(ClientCall.Listener<A> responses, Metadata headers) {
                    listener = responses;
                    metadata = headers;
                }

                @Override
                public void sendMessage(Q request) {
                    call(List.of(url), peer -> peer.openTso(metadata).ask((TsoRequest) request))
                            .whenComplete((response, failure) -> handle(() -> end(response)));
                }

                private void end(TsoResponse response) {
                    if (response != null) {
                        world.count("op.tso relayed");
                        listener.onMessage(
                                method.parseResponse(response.toByteString().newInput()));
                    }
                    listener.onClose(
                            response == null ? Status.UNAVAILABLE : Status.OK, new Metadata());
                }

                @Override
                public void request(int messages) {
                    // Flow control is not simulated.
                }

                @Override
                public void halfClose() {
                    // The call ends with its only response.
                }

                @Override
                public void cancel(String message, Throwable cause) {
                    throw world.violation("a relayed request was canceled: " + cause);
                }
            };
        }
    }
}
