package org.pdtoolkit.server.observe;

import com.sun.management.GarbageCollectionNotificationInfo;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;
import org.pdtoolkit.net.observe.Histogram;

/** Records the pauses in which a garbage collector stops all threads of this JVM. */
final class GcPauses {
    /** One for the process, because a listener stays with the JVM's collectors. */
    static final Histogram HISTOGRAM = listen();

    private GcPauses() {}

    private static Histogram listen() {
        Histogram pauses =
                Histogram.ofMillis(1, 2, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000);
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            // Shenandoah and ZGC also have beans for their cycles, which run beside the
            // application.
            if (collector instanceof NotificationEmitter emitter
                    && !collector.getName().endsWith(" Cycles")) {
                emitter.addNotificationListener(
                        (notification, unused) -> pauses.record(millis(notification)),
                        notification ->
                                notification
                                        .getType()
                                        .equals(
                                                GarbageCollectionNotificationInfo
                                                        .GARBAGE_COLLECTION_NOTIFICATION),
                        null);
            }
        }
        return pauses;
    }

    private static long millis(Notification notification) {
        return GarbageCollectionNotificationInfo.from((CompositeData) notification.getUserData())
                .getGcInfo()
                .getDuration();
    }
}
