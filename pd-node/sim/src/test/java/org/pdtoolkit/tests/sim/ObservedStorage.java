package org.pdtoolkit.tests.sim;

import java.util.Iterator;
import java.util.List;
import org.pdtoolkit.storage.AppliedState;
import org.pdtoolkit.storage.Batch;
import org.pdtoolkit.storage.HardState;
import org.pdtoolkit.storage.LogRecord;
import org.pdtoolkit.storage.LogStore;
import org.pdtoolkit.storage.OrderedStore;
import org.pdtoolkit.storage.Storage;
import org.pdtoolkit.storage.support.ForwardingOrderedStore;

/** Wraps a member's storage to add write latency and to report writes to the invariant checks. */
final class ObservedStorage {
    private final Node node;
    private final MemberObserver observer;

    private ObservedStorage(Node node, MemberObserver observer) {
        this.node = node;
        this.observer = observer;
    }

    static Storage of(Node node, Storage storage, MemberObserver observer) {
        ObservedStorage observed = new ObservedStorage(node, observer);
        Log log = observed.new Log(storage.log());
        observer.onOpened(node, log);
        observer.onStored(node, storage.ordered(), null);
        return new Forwarding.Parts(log, observed.new Ordered(storage.ordered()), storage);
    }

    private final class Log extends Forwarding.Log {
        Log(LogStore inner) {
            super(inner);
        }

        @Override
        public void append(HardState state, List<LogRecord> entries) {
            node.diskTakesTime();
            long termBefore =
                    entries.isEmpty() ? 0 : inner.term(Math.max(0, entries.get(0).index() - 1));
            observer.onOverwrite(node, inner, entries);
            node.logWriteTakesTime();
            inner.append(state, entries);
            node.diskTakesTime();
            observer.onAppend(node, state, termBefore, entries);
        }

        @Override
        public void compact(long index) {
            node.diskTakesTime();
            inner.compact(index);
        }

        @Override
        public void reset(long index, long term, HardState state) {
            node.diskTakesTime();
            inner.reset(index, term, state);
            node.diskTakesTime();
            observer.onAppend(node, state, 0, List.of());
        }
    }

    private final class Ordered extends ForwardingOrderedStore {
        Ordered(OrderedStore inner) {
            super(inner);
        }

        @Override
        public void commit(Batch batch, AppliedState applied) {
            if (applied.index() > inner.applied().index()) {
                observer.onApply(node, inner.applied().index(), applied, batch);
            }
            node.diskTakesTime();
            inner.commit(batch, applied);
            observer.onStored(node, inner, batch);
        }

        @Override
        public void sync() {
            node.diskTakesTime();
            inner.sync();
        }

        @Override
        public void replace(Iterator<Batch.Write> writes, AppliedState applied) {
            node.diskTakesTime();
            inner.replace(writes, applied);
            observer.onInstall(node, applied);
            observer.onStored(node, inner, null);
            node.diskTakesTime();
        }
    }
}
