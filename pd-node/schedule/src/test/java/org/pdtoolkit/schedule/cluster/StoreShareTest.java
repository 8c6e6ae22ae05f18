package org.pdtoolkit.schedule.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.schedule.Fixture;
import org.pdtoolkit.schedule.store.Store;

class StoreShareTest {
    /**
     * Checks that replicas are shared equally among locations. Each store in the table is written
     * as its location labels, highest level first.
     */
    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
"""
ID | STORES                                               | COUNT | STORE | WEIGHT
P1 | 1.1.1 2.2.2 3.3.3 1.1.1 1.2.2 1.3.3                  | 3     | 2     | 1/3
P1 | 1.1.1 2.2.2 3.3.3 1.1.1 1.2.2 1.3.3                  | 3     | 1     | 1/12
# a label that is not set
-  | 1.1.1 2 3 1.2.1 1.3.1                                | 3     | 2     | 1/3
-  | 1.1.1 2 3 1.2.1 1.3.1                                | 3     | 1     | 1/9
# two top-level locations, five second-level locations, five replicas
-  | 1.1 1.2 1.3 2.4.5 2.4.6 2.5 1.1.7 2.4.8 2.4.9 2.5.10 | 5     | 7     | 1/10
-  | 1.1 1.2 1.3 2.4.5 2.4.6 2.5 1.1.7 2.4.8 2.4.9 2.5.10 | 5     | 8     | 1/20
# the second level has as many locations as there are replicas
-  | 1.1.1 1.1.2 1.2.3 2.1.4                              | 3     | 1     | 1/6
-  | 1.1.1 1.1.2 1.2.3 2.1.4                              | 3     | 3     | 1/3
# only the first label level is used
-  | 1.1 1.2 2.3 2.4                                      | 3     | 1     | 1/4
# all stores share one location
-  | 1 1 1 1                                              | 3     | 1     | 1/4
""")
    void locationsGetEqualShares(String id, String stores, int count, int store, String weight) {
        Cluster cluster = Fixture.cluster();
        List<String> labels = List.of("dc", "zone", "host");
        List<Store> all = new ArrayList<>();
        for (String place : stores.split(" ")) {
            Map<String, String> values = new LinkedHashMap<>();
            String[] parts = place.split("\\.");
            for (int i = 0; i < parts.length; i++) {
                values.put(labels.get(i), parts[i]);
            }
            all.add(Fixture.store(cluster, all.size() + 1, values));
        }
        double expected = 1.0 / Integer.parseInt(weight.substring(2));
        assertEquals(
                expected, new StoreWeights(all, labels, count).of(all.get(store - 1)), 1e-9, id);
    }
}
