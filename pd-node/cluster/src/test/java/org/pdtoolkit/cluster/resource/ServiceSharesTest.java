package org.pdtoolkit.cluster.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a service limit of 100 tokens per second is divided among groups a, b and so on. */
class ServiceSharesTest {
    /**
     * Parses groups written as {@code priority:fillRate/burst=demand}, such as {@code 8:50/50=30}.
     */
    private static Map<GroupId, ServiceShares.Usage> wishes(String text) {
        Map<GroupId, ServiceShares.Usage> wishes = new TreeMap<>();
        for (String word : text.split(" ", -1)) {
            String[] parts = word.split("[:/=]", -1);
            TokenLimit limit =
                    new TokenLimit(Double.parseDouble(parts[1]), Long.parseLong(parts[2]));
            wishes.put(
                    new GroupId(1, Character.toString('a' + wishes.size())),
                    new ServiceShares.Usage(
                            Integer.parseInt(parts[0]), limit, Double.parseDouble(parts[3])));
        }
        return wishes;
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    GROUPS                          | FILL RATE/BURST OF EACH; -1: ITS OWN
                    # enough for all
                    8:50/50=30 8:50/50=40           | a=-1/-1 b=-1/-1
                    # one without a limit has to ask all the same
                    8:50/-1=30                      | a=-1/100
                    # too little: by their rates, and what a leaves over goes to b
                    8:100/100=20 8:100/100=100      | a=20/20 b=80/80
                    8:300/300=300 8:100/100=100     | a=75/75 b=25/25
                    # rates are met, the rest is divided by what is used beyond them
                    8:20/200=80 8:20/200=40         | a=-1/65 b=-1/35
                    # the more important one first
                    1:100/100=50 9:100/100=100      | a=0/0 b=100/100
                    1:100/100=50 9:100/100=70       | a=30/30 b=-1/-1
                    # an idle one keeps what it had
                    1:100/100=0 9:100/100=100       | b=100/100
                    """)
    void aLimitIsDividedByPriorityThenByUse(String groups, String shares) {
        String found =
                ServiceShares.of(100, wishes(groups)).entrySet().stream()
                        .map(each ->
                                each.getKey().name()
                                        + "="
                                        + (long) each.getValue().fillRate()
                                        + "/"
                                        + each.getValue().burst())
                        .collect(Collectors.joining(" "));
        assertEquals(shares, found);
    }
}
