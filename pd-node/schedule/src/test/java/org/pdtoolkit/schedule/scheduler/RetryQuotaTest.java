package org.pdtoolkit.schedule.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RetryQuotaTest {
    @Test
    void eachFailedRoundHalvesTheQuota_K7() {
        RetryQuota quota = new RetryQuota();
        List<Integer> tries = new ArrayList<>();
        for (int failures = 0; failures < 5; failures++) {
            tries.add(quota.of(1));
            quota.failed(1);
        }
        assertEquals(List.of(10, 5, 2, 1, 1), tries);
        assertEquals(10, quota.of(2), "another store");
        quota.succeeded(1);
        assertEquals(10, quota.of(1), "after a success");
        quota.failed(1);
        quota.keepOnly(Set.of(2L));
        assertEquals(10, quota.of(1), "after it was gone");
    }
}
