package org.pdtoolkit.net.work;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tests.support.Await;

class AdapterTimerTest {
    @Test
    void aRepeatedTaskGoesOnAfterItFailed() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(3);
        try (AdapterTimer timer = new AdapterTimer()) {
            timer.scheduleWithFixedDelay(
                    () -> {
                        runs.countDown();
                        throw new IllegalStateException("on purpose");
                    },
                    0,
                    1,
                    TimeUnit.MILLISECONDS);
            assertTrue(
                    runs.await(Await.SECONDS, TimeUnit.SECONDS),
                    "runs missing: " + runs.getCount());
        }
    }
}
