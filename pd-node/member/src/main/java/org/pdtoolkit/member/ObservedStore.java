package org.pdtoolkit.member;

import java.util.Iterator;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.member.loop.Environment;
import org.pdtoolkit.member.loop.Timings;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Space;
import org.pdtoolkit.storage.StorageException;
import org.pdtoolkit.storage.support.ForwardingOrderedStore;

/**
 * Wraps an {@link OrderedStore}, records the latency of its commits, and reports damage that any
 * reader finds. Has the same thread safety as the wrapped store.
 */
final class ObservedStore extends ForwardingOrderedStore {
    private final Environment environment;
    private final Timings timings;
    private volatile Consumer<StorageException.Corrupt> onDamage = damage -> {};

    ObservedStore(OrderedStore store, Environment environment, Timings timings) {
        super(store);
        this.environment = environment;
        this.timings = timings;
    }

    /** Sets the listener for damage. It runs on the reader's thread, and must not block. */
    void onDamage(Consumer<StorageException.Corrupt> listener) {
        onDamage = listener;
    }

    @Override
    public void commit(Batch batch, AppliedState applied) {
        long begin = environment.monotonicNanos();
        super.commit(batch, applied);
        timings.commits().record(environment.monotonicNanos() - begin);
    }

    @Override
    public View view() {
        return new ObservedView(inner.view());
    }

    private StorageException.Corrupt reported(StorageException.Corrupt damage) {
        onDamage.accept(damage);
        return damage;
    }

    private Iterator<Pair> observed(Supplier<Iterator<Pair>> scan) {
        try {
            return new ObservedScan(scan.get());
        } catch (StorageException.Corrupt e) {
            throw reported(e);
        }
    }

    private final class ObservedView implements View {
        private final View view;

        ObservedView(View view) {
            this.view = view;
        }

        @Override
        public AppliedState applied() {
            return view.applied();
        }

        @Override
        public Bytes get(Space space, Bytes key) {
            try {
                return view.get(space, key);
            } catch (StorageException.Corrupt e) {
                throw reported(e);
            }
        }

        @Override
        public Iterator<Pair> scan(Space space, Bytes from, Bytes until) {
            return observed(() -> view.scan(space, from, until));
        }

        @Override
        public Iterator<Pair> scanBackward(Space space, Bytes from, Bytes until) {
            return observed(() -> view.scanBackward(space, from, until));
        }

        @Override
        public void close() {
            view.close();
        }
    }

    private final class ObservedScan implements Iterator<Pair> {
        private final Iterator<Pair> pairs;

        ObservedScan(Iterator<Pair> pairs) {
            this.pairs = pairs;
        }

        @Override
        public boolean hasNext() {
            try {
                return pairs.hasNext();
            } catch (StorageException.Corrupt e) {
                throw reported(e);
            }
        }

        @Override
        public Pair next() {
            try {
                return pairs.next();
            } catch (StorageException.Corrupt e) {
                throw reported(e);
            }
        }
    }
}
