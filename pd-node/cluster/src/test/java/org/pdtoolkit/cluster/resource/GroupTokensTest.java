package org.pdtoolkit.cluster.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests a resource group's token bucket. The first two tests use the numbers from PD's {@code
 * token_buckets_test.go}.
 */
class GroupTokensTest {
    private static final long CLIENT = 7;

    private long now = 1_000_000;

    private static void grants(double tokens, long trickleMillis, Grant grant) {
        assertEquals(tokens, grant.tokens(), 1e-6);
        assertEquals(trickleMillis, grant.trickleMillis());
    }

    @Test
    void aClientBorrowsWhenTokensRunOut() {
        GroupTokens group = new GroupTokens(new TokenLimit(2_000, 20_000_000), 200_000);
        grants(190_000, 0, group.request(CLIENT, 190_000, 10_000, now));
        // 10,000 tokens are left; the rest is borrowed at twice the fill rate.
        grants(11_000, 2_750, group.request(CLIENT, 11_000, 10_000, now));
        grants(35_000, 10_000, group.request(CLIENT, 35_000, 10_000, now));
        grants(22_000, 10_000, group.request(CLIENT, 60_000, 10_000, now));
        // The client is at its debt limit, but is still granted up to half of a period's refill.
        grants(3_000, 10_000, group.request(CLIENT, 3_000, 10_000, now));
        grants(10_000, 10_000, group.request(CLIENT, 12_000, 10_000, now));
        now += 20_000;
        grants(20_000, 10_000, group.request(CLIENT, 20_000, 10_000, now));
    }

    @Test
    void sustainedExcessDemandIsLimitedToTheFillRate() {
        GroupTokens group = new GroupTokens(new TokenLimit(2_000, 200_000), 0);
        group.restore(new GroupTokens.Saved(50_000, now, true));
        double[] granted = {50_000, 30_000, 15_000, 12_500, 11_250, 10_625, 10_312.5, 10_156.25};
        double[] left = {0, -20_000, -25_000, -27_500, -28_750, -29_375, -29_687.5, -29_843.75};
        double wanted = 50_000;
        for (int i = 0; i < granted.length; i++) {
            grants(granted[i], i == 0 ? 0 : 5_000, group.request(CLIENT, wanted, 5_000, now));
            assertEquals(left[i], group.tokens(), 1e-6);
            wanted = granted[i];
            now += 5_000;
        }
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FILL RATE | BURST | TOKENS | TRICKLE
                    # Without a limit.
                    2000      | -1    | 900000 | 0
                    # Nothing is saved up: an advance of what comes in during two periods.
                    2000      | 0     | 40000  | 10000
                    # Moderated: the fill rate is larger by 10,000.
                    2000      | -2    | 120000 | 10000
                    # A bucket that starts is full, whatever it may hold later.
                    2000      | 2000  | 120000 | 10000
                    """)
    void theBurstLimitSaysHowMuchMayBeTakenAtOnce(
            double fillRate, long burst, double tokens, long trickle) {
        GroupTokens group = new GroupTokens(new TokenLimit(fillRate, burst), 0);
        grants(tokens, trickle, group.request(CLIENT, 900_000, 10_000, now));
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    FILL RATE | WANTED A SECOND | GIVEN A SECOND
                    180       | 15 120 45       | 15 120 45
                    180       | 80 30 70        | 80 30 70
                    90        | 60 60 60        | 30 30 30
                    90        | 10 200 200      | 10 40 40
                    """)
    void clientsShareByNeed(double fillRate, String wanted, String given) {
        GroupTokens group = new GroupTokens(new TokenLimit(fillRate, (long) fillRate), 0);
        group.restore(new GroupTokens.Saved(0, now, true));
        double[] wishes = numbers(wanted);
        double[] sums = new double[wishes.length];
        int warmUp = 100;
        int seconds = 400;
        for (int second = 0; second < warmUp + seconds; second++) {
            now += 1_000;
            for (int client = 0; client < wishes.length; client++) {
                Grant grant = group.request(client, wishes[client], 1_000, now);
                sums[client] += second < warmUp ? 0 : grant.tokens();
            }
        }
        double[] expected = numbers(given);
        for (int client = 0; client < wishes.length; client++) {
            assertEquals(expected[client], sums[client] / seconds, expected[client] * 0.1);
        }
    }

    private static double[] numbers(String text) {
        return Arrays.stream(text.split(" ")).mapToDouble(Double::parseDouble).toArray();
    }

    @Test
    void aNewLimitForgivesDebts() {
        GroupTokens group = new GroupTokens(new TokenLimit(100, 100), 0);
        group.restore(new GroupTokens.Saved(-5_000, now, true));
        group.limit(new TokenLimit(1_000, 1_000));
        group.request(CLIENT, 1, 1_000, now);
        assertEquals(-1, group.tokens(), 1e-6);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void longRunGrantsAreBoundedByTheRefill(long seed) {
        SplittableRandom chance = new SplittableRandom(seed);
        double fillRate = 1 + chance.nextInt(5_000);
        long burst = 1 + chance.nextInt(10_000);
        GroupTokens group = new GroupTokens(new TokenLimit(fillRate, burst), 0);
        group.restore(new GroupTokens.Saved(0, now, true));
        long from = now;
        double sum = 0;
        int clients = 5;
        for (int i = 0; i < 20_000; i++) {
            now += chance.nextInt(2_000);
            double wanted = chance.nextInt(4) == 0 ? 0 : chance.nextDouble() * fillRate * 5;
            Grant grant = group.request(chance.nextInt(clients), wanted, 5_000, now);
            assertTrue(grant.tokens() >= 0 && grant.tokens() <= wanted + 1e-6, grant.toString());
            sum += grant.tokens();
        }
        double seconds = (now - from) / 1_000.0;
        // The bound on the total granted tokens is loose, because every request is granted at least
        // half of the client's share, no matter how often the client asks.
        assertTrue(sum > 0, "nothing was given");
        assertTrue(sum <= 4 * fillRate * seconds, sum + " in " + seconds + " s of " + fillRate);
    }

    @Test
    void clientsThatHaveGoneGiveUpTheirShareWithinAMinute() {
        GroupTokens group = new GroupTokens(new TokenLimit(10_000, 10_000), 0);
        for (long first : new long[] {1, 4}) {
            double granted = 0;
            for (int turn = 0; turn < 12; turn++) {
                now += 5_000;
                granted = 0;
                for (long client = first; client < first + 3; client++) {
                    granted += group.request(client, 13_500, 5_000, now).tokens();
                }
            }
            assertEquals(8_100, granted / 5, 400);
        }
        group.releaseGoneClients(now + 60_000);
        assertEquals(0, group.demand(), "the keyspace's other groups get the share");
    }

    @Test
    void aClientWithALongPeriodKeepsItsDemand() {
        GroupTokens group = new GroupTokens(new TokenLimit(10_000, 10_000), 0);
        group.request(CLIENT, 6_000, 60_000, now);
        group.request(CLIENT, 6_000, 60_000, now + 60_000);
        group.releaseGoneClients(now + 125_000);
        assertEquals(100, group.demand());
    }

    @Test
    void aTinyShareOfALimitedGroupIsNotReportedAsUnlimited() {
        GroupTokens group = new GroupTokens(new TokenLimit(2_000, 2_000), 0);
        group.request(1, 15_000, 5_000, now);
        group.request(CLIENT, 500, 5_000, now);
        for (int i = 0; i < 6; i++) {
            group.request(1, 15_000, 5_000, now);
            now += 5_000;
        }
        assertEquals(1, group.request(CLIENT, 15, 5_000, now).burst());
    }

    @ParameterizedTest
    @CsvSource({"2000, 1", "-1, 1", "-2, 1", "0, 0"})
    void anExhaustedServiceLimitIsNotReportedAsUnlimited(long own, long granted) {
        GroupTokens group = new GroupTokens(new TokenLimit(2_000, own), 0);
        group.share(new ServiceShares.Share(0, 0));
        assertEquals(granted, group.request(CLIENT, 15, 5_000, now).burst());
        assertEquals(granted, group.request(CLIENT, 0, 5_000, now).burst());
    }
}
