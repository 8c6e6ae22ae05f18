package org.pdtoolkit.member;

import org.pdtoolkit.member.loop.NodeContext;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.support.ForwardingOrderedStore;

/**
 * Wraps an {@link OrderedStore} and records the latency of its commits. Has the same thread safety
 * as the wrapped store.
 */
final class MeasuredStore extends ForwardingOrderedStore {
    private final NodeContext context;

    MeasuredStore(OrderedStore store, NodeContext context) {
        super(store);
        this.context = context;
    }

    @Override
    public void commit(Batch batch, AppliedState applied) {
        long begin = context.now();
        super.commit(batch, applied);
        context.timings().commits().record(context.now() - begin);
    }
}
