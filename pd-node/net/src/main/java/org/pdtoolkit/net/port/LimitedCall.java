package org.pdtoolkit.net.port;

import io.grpc.Context;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.pdtoolkit.net.port.LimitedMarshaller.Deferred;
import org.pdtoolkit.net.work.FailureLog;
import org.pdtoolkit.wire.ErrorDetails;

/**
 * A gRPC call whose requests are subject to the {@link RequestBudget}.
 *
 * <p>Small requests reach the service directly. A large request is parsed and delivered on a
 * worker, and the call's later events queue behind it, so the service still sees one event at a
 * time, in order. A request keeps its share of the heap until the service asks for the next one or
 * the call ends. The service sees a rejected request as a cancellation.
 *
 * <p>Events arrive on the event loop; the service may respond from any thread.
 */
final class LimitedCall<A> extends SimpleForwardingServerCall<Object, A> {
    static final Status INTERNAL_ERROR =
            Status.INTERNAL.withDescription("internal error; see the server's log");

    private final RequestBudget budget;
    private final Context context = Context.current();
    private final AtomicReference<RequestBudget.Permit> held = new AtomicReference<>();
    private ServerCall.Listener<Object> service;

    /**
     * The executor that delivers a large request, and the events queued behind it, to the service.
     */
    private Executor delivery;

    /**
     * Listener events queued behind a large request that is being parsed; null if there is no such
     * request. Guarded by {@code this}.
     */
    private volatile Queue<Runnable> queued;

    /** Whether the call has been closed. Guarded by {@code this}. */
    private boolean closed;

    private volatile boolean refused;

    private LimitedCall(ServerCall<Object, A> call, RequestBudget budget) {
        super(call);
        this.budget = budget;
    }

    /** Returns a copy of {@code method} whose requests are subject to the memory budget. */
    @SuppressWarnings(
            "unchecked") // The handler only receives messages parsed by its own marshaller.
    static <Q, A> ServerMethodDefinition<Object, A> limit(
            ServerMethodDefinition<Q, A> method, RequestBudget budget) {
        ServerCallHandler<Object, A> handler =
                (ServerCallHandler<Object, A>) method.getServerCallHandler();
        return ServerMethodDefinition.create(
                method.getMethodDescriptor().toBuilder(
                                new LimitedMarshaller<>(method.getMethodDescriptor(), budget),
                                method.getMethodDescriptor().getResponseMarshaller())
                        .build(),
                (call, headers) -> new LimitedCall<>(call, budget).start(handler, headers));
    }

    private ServerCall.Listener<Object> start(
            ServerCallHandler<Object, A> handler, Metadata headers) {
        service = handler.startCall(this, headers);
        // If the service uses a WireStream, deliver large requests on the event loop, because a
        // WireStream may be used only on that thread.
        WireStreams streams = getAttributes().get(WireStream.CONNECTION);
        WireStream wire = streams == null ? null : streams.started();
        delivery = wire == null ? budget.workers() : wire::later;
        return new Events();
    }

    @Override
    public void request(int messages) {
        hold(null);
        super.request(messages);
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!refused) {
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(A message) {
        if (!refused) {
            super.sendMessage(message);
        }
    }

    @Override
    public synchronized void close(Status status, Metadata trailers) {
        if (!refused) {
            closed = true;
            if (status.getCause() instanceof ErrorDetails details) {
                details.writeTo(trailers);
            }
            super.close(status, trailers);
        }
    }

    private synchronized void refuse(Status status) {
        if (!closed) {
            close(status, new Metadata());
        }
        refused = true;
    }

    /**
     * Releases the call's current memory permit, if any, and replaces it with {@code permit}. Pass
     * null to only release.
     */
    private void hold(RequestBudget.Permit permit) {
        RequestBudget.Permit previous = held.getAndSet(permit);
        if (previous != null) {
            previous.release();
        }
    }

    private void deliver(Object parsed) {
        if (parsed instanceof Status refusal) {
            refuse(refusal);
        } else if (!refused) {
            service.onMessage(parsed);
        }
    }

    /** Runs {@code event} now, or queues it behind a large request. */
    private void inOrder(Runnable event) {
        if (queued != null) {
            synchronized (this) {
                if (queued != null) {
                    queued.add(event);
                    return;
                }
            }
        }
        runGuarded(event);
    }

    /**
     * A large request that is waiting to be parsed and delivered to the service. Later events of
     * the call are queued until it has been delivered.
     */
    private final class LargeRequest implements Runnable {
        private final Deferred request;

        LargeRequest(Deferred request) {
            this.request = request;
        }

        @Override
        public void run() {
            synchronized (LimitedCall.this) {
                queued = queued == null ? new ArrayDeque<>() : queued;
            }
            budget.admit(request.size(), request::countValues)
                    .thenApply(this::parse)
                    .whenCompleteAsync(
                            (parsed, failure) -> context.run(() -> resume(parsed, failure)),
                            delivery);
        }

        private Object parse(RequestBudget.Permit permit) {
            hold(permit);
            return isCancelled() ? Status.CANCELLED : request.parse();
        }

        private void resume(Object parsed, Throwable failure) {
            if (failure == null) {
                runGuarded(() -> deliver(parsed));
            } else if (failure.getCause() instanceof RequestRefusedException refusal) {
                refuse(LimitedMarshaller.status(refusal));
            } else {
                fail(failure);
            }
            request.close();
            for (Runnable event = nextQueued(); event != null; event = nextQueued()) {
                runGuarded(event);
                if (event instanceof LimitedCall<?>.LargeRequest) {
                    return;
                }
            }
        }
    }

    private synchronized Runnable nextQueued() {
        Runnable event = queued.poll();
        queued = event == null ? null : queued;
        return event;
    }

    /** Runs an event, and ends the call if the service throws. */
    private void runGuarded(Runnable event) {
        try {
            event.run();
        } catch (RuntimeException | StackOverflowError e) {
            fail(e);
        }
    }

    private void fail(Throwable failure) {
        FailureLog.record("grpc", failure);
        refuse(INTERNAL_ERROR);
    }

    private final class Events extends ServerCall.Listener<Object> {
        @Override
        public void onMessage(Object message) {
            inOrder(
                    message instanceof Deferred large
                            ? new LargeRequest(large)
                            : () -> deliver(message));
        }

        @Override
        public void onHalfClose() {
            unlessRefused(service::onHalfClose);
        }

        @Override
        public void onReady() {
            unlessRefused(service::onReady);
        }

        @Override
        public void onCancel() {
            end(service::onCancel);
        }

        @Override
        public void onComplete() {
            end(refused ? service::onCancel : service::onComplete);
        }

        private void unlessRefused(Runnable event) {
            inOrder(() -> {
                if (!refused) {
                    event.run();
                }
            });
        }

        private void end(Runnable event) {
            inOrder(() -> {
                hold(null);
                event.run();
            });
        }
    }
}
