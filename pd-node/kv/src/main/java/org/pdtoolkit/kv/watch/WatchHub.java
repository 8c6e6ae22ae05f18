package org.pdtoolkit.kv.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.kv.EtcdKv;
import org.pdtoolkit.kv.KeyValue;
import org.pdtoolkit.kv.ReplicatedKv;
import org.pdtoolkit.kv.WatchListener;
import org.pdtoolkit.kv.WatchListener.Event;
import org.pdtoolkit.kv.WatchRequest;
import org.pdtoolkit.kv.mvcc.HistoryPage;
import org.pdtoolkit.kv.mvcc.MvccStore;
import org.pdtoolkit.kv.mvcc.RevisionChanges;
import org.pdtoolkit.kv.mvcc.StoreView.HistoryBounds;
import org.pdtoolkit.kv.watch.Watcher.State;

/**
 * Tracks the open watches and delivers their events.
 *
 * <p>The watch thread does all delivery, in bounded steps ({@link #work}); other threads only queue
 * work. {@link #delivered} marks its progress:
 *
 * <pre>
 *   history                    backlog
 *   ----------------|----------------------|
 *     lagging     delivered            published
 *     watches       synced watches
 * </pre>
 *
 * <ul>
 *   <li>A SYNCED watcher receives each revision as {@code delivered} advances.
 *   <li>A LAGGING watcher catches up to {@code delivered} from pages of history, which it shares
 *       with other lagging watchers, and then becomes SYNCED.
 *   <li>A watcher whose listener is not ready is SET_ASIDE at its next revision, and becomes
 *       LAGGING when it is resumed.
 *   <li>If the apply thread runs too far ahead, the backlog is dropped and its revisions are read
 *       from the history. This bounds the memory for undelivered events.
 * </ul>
 *
 * <p>A watch is closed if its next revision is compacted before it was read.
 *
 * <p>The monitor guards the watcher sets and {@code delivered}. The apply thread holds it only for
 * a lookup. It is never held while calling a listener or reading the store.
 */
public final class WatchHub {
    private static final int GROUP_MAX = 512;
    private static final HistoryBounds PAGE = new HistoryBounds(1000, 4 << 20, 20_000);

    private record ProgressRequest(
            long revision, Collection<? extends ReplicatedKv.Watch> watches, LongConsumer then) {}

    private final MvccStore mvcc;
    private final Backlog backlog = new Backlog();
    private final WatcherIndex synced = new WatcherIndex();
    private final LaggingWatchers lagging = new LaggingWatchers();
    private final ArrayDeque<ProgressRequest> progress = new ArrayDeque<>();
    private long opened;
    private int open;

    /** All events up to this revision have been, or are being, delivered to the synced watchers. */
    private long delivered;

    /**
     * The last revision of the history read that is in progress for the synced watchers, or 0 if no
     * read is in progress. That read covers only the keys of existing watchers, so a new watcher
     * that starts at or before this revision must catch up separately.
     */
    private long reading;

    private volatile Runnable wake = () -> {};

    public WatchHub(MvccStore mvcc) {
        this.mvcc = mvcc;
        delivered = mvcc.state().revision();
    }

    // ---- methods for any thread ---------------------------------------------------------------

    /**
     * Sets the callback that is invoked when {@link #work} has something to do. The callback must
     * not block and may be called spuriously. Set it before calling any other method.
     */
    public void onWork(Runnable wakeUp) {
        wake = wakeUp;
    }

    /** Opens a watch; see {@link ReplicatedKv#watch}. */
    public ReplicatedKv.Watch watch(WatchRequest request, WatchListener listener) {
        Watcher watcher;
        synchronized (this) {
            watcher = new Watcher(this, ++opened, request, listener);
            open++;
            long start = request.startRevision();
            watcher.next = start == 0 ? mvcc.state().revision() + 1 : start;
            classify(watcher);
        }
        if (watcher.state == State.LAGGING) {
            wake.run();
        }
        return watcher;
    }

    /** Requests a progress notification for the given watches; see {@link EtcdKv#watchProgress}. */
    public void progress(Collection<? extends ReplicatedKv.Watch> watches, LongConsumer then) {
        synchronized (this) {
            progress.add(new ProgressRequest(mvcc.state().revision(), List.copyOf(watches), then));
        }
        wake.run();
    }

    /** Returns whether {@link #work} has anything to do. */
    public boolean hasWork() {
        if (!backlog.isEmpty()) {
            return true;
        }
        synchronized (this) {
            return !lagging.isEmpty() || !progress.isEmpty();
        }
    }

    /**
     * Adds a watcher to the synced or the lagging set, depending on the next revision it needs. The
     * caller must hold this object's monitor.
     */
    private void classify(Watcher watcher) {
        if (watcher.isClosed()) {
            return;
        }
        if (watcher.next > Math.max(delivered, reading)) {
            watcher.state = State.SYNCED;
            synced.add(watcher);
        } else {
            watcher.state = State.LAGGING;
            lagging.add(watcher);
        }
    }

    synchronized void end(Watcher watcher) {
        switch (watcher.state) {
            case SYNCED -> synced.remove(watcher);
            case LAGGING -> lagging.remove(watcher);
            case SET_ASIDE -> {}
            case OVER -> {
                return;
            }
        }
        watcher.state = State.OVER;
        open--;
    }

    /** Returns the number of open watches. */
    public synchronized int open() {
        return open;
    }

    /** Returns the number of open watches that are not synced. */
    public synchronized int slow() {
        return open - synced.size();
    }

    void resume(Watcher watcher) {
        synchronized (this) {
            if (watcher.state != State.SET_ASIDE) {
                return;
            }
            classify(watcher);
        }
        wake.run();
    }

    // ---- methods for the "apply" thread -------------------------------------------------------

    /**
     * Queues a newly committed revision for delivery to the watchers. Called on the "apply" thread.
     */
    public void onPublished(long revision, List<KeyValue> changes) {
        // Queue the revision unless no synced watcher matches it. If earlier revisions are still
        // queued, always queue it, to preserve the order.
        if (!backlog.isEmpty() || !skipIfUnwatched(revision, changes)) {
            backlog.add(revision, changes);
            wake.run();
        }
    }

    /**
     * If no synced watcher matches the revision's changes, marks the revision as delivered and
     * returns true.
     */
    private synchronized boolean skipIfUnwatched(long revision, List<KeyValue> changes) {
        for (KeyValue change : changes) {
            if (synced.matchesAny(change.key())) {
                return false;
            }
        }
        delivered = Math.max(delivered, revision);
        return true;
    }

    /**
     * Called on the "apply" thread after a snapshot was installed or revisions were skipped.
     * Undelivered events are then read from the stored history.
     */
    public void onReplaced() {
        backlog.dropThrough(mvcc.state().revision());
        wake.run();
    }

    // ---- methods for the "watch" thread -------------------------------------------------------

    /**
     * Runs one bounded step of each task: delivering new events, catching up lagging watchers, and
     * answering progress requests. Returns whether work remains.
     */
    public boolean work() {
        deliverNext();
        catchUp();
        completeProgressRequests();
        return hasWork();
    }

    private void deliverNext() {
        long until = backlog.lastDropped();
        RevisionChanges first = backlog.first();
        if (until != 0) {
            deliverPage(until);
        } else if (first != null) {
            deliver(first);
        }
        backlog.delivered(delivered());
    }

    private void deliverPage(long until) {
        if (skipUnwatched(until)) {
            return;
        }
        HistoryPage page = page(startReading(until), until + 1, this::wanted);
        if (page == null) {
            skipCompacted();
        } else {
            page.revisions().forEach(this::deliver);
            endReading(page.next() - 1);
        }
    }

    /** Marks a history read as in progress and returns the first revision to read. */
    private synchronized long startReading(long until) {
        reading = until;
        return delivered + 1;
    }

    private synchronized void endReading(long until) {
        delivered = Math.max(delivered, until);
        reading = 0;
    }

    private synchronized boolean skipUnwatched(long until) {
        if (synced.size() == 0) {
            delivered = Math.max(delivered, until);
        }
        return delivered >= until;
    }

    private void skipCompacted() {
        long compacted = mvcc.state().compactRevision();
        List<Watcher> all;
        synchronized (this) {
            // Skip the compacted revisions and list the synced watchers under one lock. A watcher
            // that is added later and needs those revisions starts as lagging, and detects the
            // compaction itself.
            endReading(compacted - 1);
            all = synced.all();
        }
        for (Watcher watcher : all) {
            if (watcher.next < compacted) {
                compacted(watcher, compacted);
            }
        }
    }

    private synchronized boolean wanted(Bytes key) {
        return synced.matchesAny(key);
    }

    private synchronized long delivered() {
        return delivered;
    }

    private void deliver(RevisionChanges changed) {
        RevisionEvents events = new RevisionEvents(mvcc, changed);
        long revision = changed.revision();
        if (events.size() == 1) {
            for (Watcher watcher : matchOnly(events)) {
                deliver(watcher, revision, events.only(watcher.request.previous()));
            }
        } else {
            matchAll(events).forEach((watcher, indexes) -> deliver(watcher, events, indexes));
        }
    }

    /** Returns the synced watchers that match the single event of a revision. */
    private synchronized List<Watcher> matchOnly(RevisionEvents events) {
        List<Watcher> matched = new ArrayList<>();
        if (events.revision() > delivered) {
            KeyValue change = events.change(0);
            synced.match(
                    change.key(),
                    watcher -> {
                        if (watcher.wants(change, events.revision())) {
                            matched.add(watcher);
                        }
                    });
            delivered = events.revision();
        }
        return matched;
    }

    /** Returns the synced watchers that match a revision, with the indexes of their events. */
    private synchronized Map<Watcher, List<Integer>> matchAll(RevisionEvents events) {
        if (events.revision() <= delivered) {
            return Map.of();
        }
        delivered = events.revision();
        return match(synced, events);
    }

    private static Map<Watcher, List<Integer>> match(WatcherIndex among, RevisionEvents events) {
        Map<Watcher, List<Integer>> matched = new LinkedHashMap<>();
        for (int i = 0; i < events.size(); i++) {
            int index = i;
            KeyValue change = events.change(i);
            among.match(
                    change.key(),
                    watcher -> {
                        if (watcher.wants(change, events.revision())) {
                            matched.computeIfAbsent(watcher, key -> new ArrayList<>()).add(index);
                        }
                    });
        }
        return matched;
    }

    private void deliver(Watcher watcher, RevisionEvents events, List<Integer> indexes) {
        List<Event> mine = new ArrayList<>(indexes.size());
        for (int index : indexes) {
            mine.add(events.event(index, watcher.request.previous()));
        }
        deliver(watcher, events.revision(), List.copyOf(mine));
    }

    private void deliver(Watcher watcher, long revision, List<Event> events) {
        if (!watcher.isClosed() && !watcher.offer(revision, events)) {
            pause(watcher, revision);
        }
    }

    /** Pauses a watcher at revision {@code next} until its listener is ready. */
    private void pause(Watcher watcher, long next) {
        synchronized (this) {
            if (watcher.isClosed()) {
                return;
            }
            synced.remove(watcher);
            watcher.next = next;
            watcher.state = State.SET_ASIDE;
        }
        if (watcher.listener.ready()) {
            // The listener became ready before the pause took effect, so its own resume call was
            // ignored. Resume on its behalf.
            resume(watcher);
        }
    }

    private void catchUp() {
        List<Watcher> group;
        long until;
        synchronized (this) {
            group = lagging.take(GROUP_MAX);
            until = delivered;
            group.stream().filter(w -> w.next > delivered).forEach(this::classify);
            group = group.stream().filter(w -> w.state == State.LAGGING).toList();
        }
        long compacted = Math.max(0, mvcc.state().compactRevision());
        WatcherIndex index = new WatcherIndex();
        List<Watcher> served = new ArrayList<>(group.size());
        for (Watcher watcher : group) {
            if (watcher.next < compacted) {
                compacted(watcher, compacted);
            } else {
                index.add(watcher);
                served.add(watcher);
            }
        }
        if (!served.isEmpty()) {
            HistoryPage page = page(served.get(0).next, until + 1, index::matchesAny);
            if (page != null) {
                catchUp(served, eventsOf(page, index), page.next(), until);
            }
            synchronized (this) {
                served.stream().filter(w -> w.state == State.LAGGING).forEach(this::classify);
            }
        }
    }

    private void catchUp(
            List<Watcher> served, Map<Watcher, List<Event>> events, long next, long until) {
        for (Watcher watcher : served) {
            List<Event> mine = events.get(watcher);
            if (watcher.isClosed()) {
                continue;
            }
            if (mine != null && !watcher.offer(until, mine)) {
                pause(watcher, watcher.next);
            } else {
                watcher.next = Math.max(watcher.next, next);
            }
        }
    }

    private Map<Watcher, List<Event>> eventsOf(HistoryPage page, WatcherIndex index) {
        Map<Watcher, List<Event>> events = new LinkedHashMap<>();
        for (RevisionChanges changed : page.revisions()) {
            RevisionEvents made = new RevisionEvents(mvcc, changed);
            match(index, made)
                    .forEach((watcher, indexes) -> {
                        List<Event> mine =
                                events.computeIfAbsent(watcher, key -> new ArrayList<>());
                        boolean previous = watcher.request.previous();
                        indexes.forEach(i -> mine.add(made.event(i, previous)));
                    });
        }
        return events;
    }

    /** Returns a page of history, or {@code null} if {@code from} is compacted. */
    private HistoryPage page(long from, long until, Predicate<Bytes> wanted) {
        return mvcc.read(view ->
                from < view.compactRevision() ? null : view.history(from, until, wanted, PAGE));
    }

    private void compacted(Watcher watcher, long compactRevision) {
        if (!watcher.isClosed()) {
            watcher.cancel();
            watcher.listener.onCompacted(compactRevision);
        }
    }

    private void completeProgressRequests() {
        while (true) {
            ProgressRequest request;
            long revision;
            synchronized (this) {
                request = progress.peek();
                if (request == null || request.revision() > delivered) {
                    return;
                }
                progress.poll();
                revision = request.watches().stream().allMatch(this::isUpToDate) ? delivered : 0;
            }
            request.then().accept(revision);
        }
    }

    /**
     * Returns whether the watch is synced and does not start in the future. The caller must hold
     * this object's monitor.
     */
    private boolean isUpToDate(ReplicatedKv.Watch watch) {
        return watch instanceof Watcher watcher
                && watcher.state == State.SYNCED
                && watcher.next <= delivered + 1;
    }
}
