package org.pdtoolkit.cluster.operator;

import java.lang.ref.WeakReference;
import java.util.Set;
import java.util.TreeSet;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.schedule.scheduler.Scheduler;
import org.pdtoolkit.schedule.scheduler.Schedulers;

/**
 * Logs when a scheduler automatically starts or stops evicting leaders from a store. A new PD
 * leader logs the evictions that it inherits.
 *
 * <p>Not thread-safe; use only on the "regions" thread.
 */
final class EvictionLog {
    private static final Logger LOG = LogManager.getLogger(EvictionLog.class);

    /**
     * The {@link Schedulers} instance seen by the last update. Each PD leadership term has its own
     * instance; when it changes, all current evictions are logged again.
     */
    private WeakReference<Schedulers> term = new WeakReference<>(null);

    private Set<String> logged = Set.of();

    void update(Schedulers schedulers) {
        Set<String> before = term.get() == schedulers ? logged : Set.of();
        term = new WeakReference<>(schedulers);
        logged = new TreeSet<>();
        for (String name : schedulers.names()) {
            for (Scheduler.Eviction eviction : schedulers.get(name).evictions()) {
                String store = Long.toUnsignedString(eviction.storeId());
                logged.add("store=" + store + " (" + eviction.cause() + ") by " + name);
            }
        }
        logged.stream()
                .filter(eviction -> !before.contains(eviction))
                .forEach(eviction -> LOG.warn("evicting leaders from {}", eviction));
        before.stream()
                .filter(eviction -> !logged.contains(eviction))
                .forEach(eviction -> LOG.info("stopped evicting leaders from {}", eviction));
    }
}
