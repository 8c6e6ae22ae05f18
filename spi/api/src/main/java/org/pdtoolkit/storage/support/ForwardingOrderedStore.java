package org.pdtoolkit.storage.support;

import java.util.Iterator;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;

/**
 * An ordered store that forwards every call to a delegate. Subclasses override individual methods.
 *
 * <p>The delegate's threading rules apply.
 */
public class ForwardingOrderedStore implements OrderedStore {
    /** The store to which all calls are forwarded. */
    protected final OrderedStore inner;

    public ForwardingOrderedStore(OrderedStore inner) {
        this.inner = inner;
    }

    @Override
    public View view() {
        return inner.view();
    }

    @Override
    public AppliedState applied() {
        return inner.applied();
    }

    @Override
    public void commit(Batch batch, AppliedState applied) {
        inner.commit(batch, applied);
    }

    @Override
    public void sync() {
        inner.sync();
    }

    @Override
    public long durableIndex() {
        return inner.durableIndex();
    }

    @Override
    public void replace(Iterator<Batch.Write> writes, AppliedState applied) {
        inner.replace(writes, applied);
    }

    @Override
    public Usage usage() {
        return inner.usage();
    }

    @Override
    public boolean keepsPairsInHeap() {
        return inner.keepsPairsInHeap();
    }

    @Override
    public boolean reclaim(long bytes) {
        return inner.reclaim(bytes);
    }
}
