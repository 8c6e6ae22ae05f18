package org.pdtoolkit.cluster.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.record.UnreadableKeys;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.Compare;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.PlacementException;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;
import org.pdtoolkit.wire.resource_manager.TokenBucketRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketsRequest;
import org.pdtoolkit.wire.resource_manager.TokenBucketsResponse;

class ResourceGroupsTest {
    private static final GroupId SHOP = new GroupId(GroupId.NO_KEYSPACE, "shop");

    private final MemoryKv kv = new MemoryKv().with("leader", "a");
    private long now = 1_000_000_000_000L;
    private ResourceGroups groups = new ResourceGroups(kv, () -> now);

    @BeforeEach
    void lead() {
        lead("a");
    }

    private void lead(String leader) {
        AtomicReference<String> outcome = new AtomicReference<>("not called");
        groups.begin(
                new LeaderWriter(
                        kv, List.of(Compare.valueEquals(Bytes.utf8("leader"), Bytes.utf8(leader)))),
                outcome::set);
        assertNull(outcome.get());
    }

    private static ResourceGroup group(String text) {
        return parsed(text, ResourceGroup.newBuilder()).build();
    }

    private static <B extends Message.Builder> B parsed(String text, B into) {
        try {
            TextFormat.merge(text, into);
            return into;
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(e);
        }
    }

    private static ResourceGroup shop(long rate) {
        return group(
                "name: 'shop' mode: RUMode priority: 8 r_u_settings { r_u { settings { fill_rate: "
                        + rate
                        + " burst_limit: "
                        + rate
                        + " } } }");
    }

    private TokenBucketsResponse ask(String group, double tokens) {
        String request =
                "client_unique_id: 7 target_request_period_ms: 5000 requests { resource_group_name:"
                        + " '%s' consumption_since_last_request { r_r_u: 1.5"
                        + " read_cross_az_traffic_bytes: 3 }"
                        + " ru_items { request_r_u { value: %s } } }";
        return new TokenService(groups)
                .acquire(
                        parsed(request.formatted(group, tokens), TokenBucketsRequest.newBuilder())
                                .build());
    }

    private static double granted(TokenBucketsResponse response) {
        return response.getResponses(0).getGrantedRUTokens(0).getGrantedTokens().getTokens();
    }

    @Test
    void aClusterBeginsWithAGroupThatHasNoLimit() {
        assertEquals(
                List.of("default"),
                groups.list(GroupId.NO_KEYSPACE, false).stream()
                        .map(ResourceGroup::getName)
                        .toList());
        assertNotNull(kv.get("resource_group/settings/default"));
        assertNotNull(kv.get("resource_group/states/default"));
        assertEquals(1e9, granted(ask("default", 1e9)));
    }

    @Test
    void theNextLeaderLoadsPersistedGroups() {
        groups.add(SHOP, shop(1_000)).join();
        groups.modify(SHOP, shop(2_000)).join();
        assertEquals(100_000, granted(ask("shop", 100_000)));
        groups.save();
        groups = new ResourceGroups(kv, () -> now);
        lead("a");
        ResourceGroup found = groups.get(SHOP, true);
        assertEquals(2_000, found.getRUSettings().getRU().getSettings().getFillRate());
        assertEquals(0, found.getRUSettings().getRU().getTokens());
        assertEquals(1.5, found.getRUStats().getRRU());
        assertEquals(3, found.getRUStats().getReadCrossAzTrafficBytes());
        assertFalse(groups.get(SHOP, false).hasRUStats());
    }

    @ParameterizedTest
    @ValueSource(doubles = {Double.NaN, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY, -1e9})
    void invalidAmountsInATokenRequestCountAsZero(double amount) {
        groups.add(SHOP, shop(1_000)).join();
        groups.setServiceLimit(GroupId.NO_KEYSPACE, 1_000).join();
        for (String name : List.of("shop", "default")) {
            assertEquals(
                    0, granted(new TokenService(groups).acquire(request(name, 1, amount, 5_000))));
        }
        assertEquals(0, groups.serviceLimitOf(GroupId.NO_KEYSPACE).orElseThrow().available());
        assertEquals(0, groups.get(SHOP, true).getRUStats().getRRU());
        now += 2_000;
        assertEquals(10, granted(ask("shop", 10)));
    }

    private static TokenBucketsRequest request(
            String group, long client, double amount, long period) {
        TokenBucketsRequest.Builder request =
                TokenBucketsRequest.newBuilder()
                        .setClientUniqueId(client)
                        .setTargetRequestPeriodMs(period);
        TokenBucketRequest.Builder item = request.addRequestsBuilder().setResourceGroupName(group);
        item.getConsumptionSinceLastRequestBuilder()
                .setRRU(amount)
                .setReadCrossAzTrafficBytes((long) amount);
        item.getRuItemsBuilder().addRequestRUBuilder().setValue(amount);
        return request.build();
    }

    @Test
    @Tag("slow")
    void extremeNumbersInAnyOrderLeaveEveryValueFinite() {
        double[] amounts = {0, 10, 1e6, -5, 1e-320, 1e19, Double.MAX_VALUE, Double.NaN};
        long[] counts = {0, 0, 1, 1_000, -1, -2, -3, Long.MAX_VALUE, Long.MIN_VALUE};
        Random random = new Random(25);
        for (int step = 0; step < 20_000; step++) {
            String name = "g" + random.nextInt(3);
            double amount = amounts[random.nextInt(amounts.length)];
            long count = counts[random.nextInt(counts.length)];
            now += random.nextInt(2_000);
            if (random.nextInt(20) == 0) {
                ResourceGroup.Builder group = shop(0).toBuilder().setName(name);
                group.getRUSettingsBuilder()
                        .getRUBuilder()
                        .getSettingsBuilder()
                        .setFillRate(count)
                        .setBurstLimit(counts[random.nextInt(counts.length)]);
                groups.add(new GroupId(GroupId.NO_KEYSPACE, name), group.build()).join();
                groups.setServiceLimit(GroupId.NO_KEYSPACE, TokenAmounts.quantity(amount)).join();
                groups.save();
            }
            groups.shareLimits();
            TokenBucketsResponse response =
                    new TokenService(groups)
                            .acquire(request(name, random.nextInt(3), amount, count));
            double tokens = response.getResponsesCount() == 0 ? 0 : granted(response);
            assertTrue(tokens >= 0 && tokens <= TokenAmounts.MAX, "step " + step + ": " + tokens);
            groups.list(GroupId.NO_KEYSPACE, true).forEach(TokenAmounts::check);
        }
    }

    @Test
    void aLongPeriodDoesNotBorrowTheGroupsFuture() {
        groups.add(SHOP, shop(1_000)).join();
        new TokenService(groups).acquire(request("shop", 1, 1e18, Long.MAX_VALUE));
        assertEquals(-60_000, groups.get(SHOP, false).getRUSettings().getRU().getTokens());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "r_u_settings { r_u { tokens: nan settings { fill_rate: 1 } } }",
                "r_u_settings { r_u { tokens: -inf } }",
                "r_u_settings { r_u { settings { max_tokens: inf } } }",
                "r_u_settings { } RUStats { r_r_u: -1 }",
                "r_u_settings { } RUStats { write_bytes: nan }"
            })
    void invalidNumbersInSettingsAreRefusedButStoredOnesLoad(String fields) {
        groups.add(SHOP, shop(1_000)).join();
        ResourceGroup bad = group("name: 'shop' mode: RUMode " + fields);
        assertThrows(ApiException.class, () -> groups.add(SHOP, bad));
        assertThrows(ApiException.class, () -> groups.modify(SHOP, bad));
        assertThrows(ApiException.class, () -> groups.setServiceLimit(7, Double.POSITIVE_INFINITY));
        assertNull(kv.get("resource_group/keyspace/settings/7/default"));
        kv.put(Op.Put.of(SHOP.settingsKey(), Bytes.wrap(bad.toByteArray()))).join();
        kv.delete(Op.Delete.of(SHOP.statesKey())).join();
        lead("a");
        TokenAmounts.check(groups.get(SHOP, true));
    }

    @Test
    void clientsOfAGroupAndOfAllGroupsAreBounded() {
        Group group = Group.of(SHOP, shop(1_000));
        Group other = Group.of(SHOP, shop(1_000));
        ClientBudget budget = new ClientBudget(ClientBudget.GROUP_CLIENTS_MAX + 10);
        for (Group asked : List.of(group, other)) {
            for (int client = 0; client < ClientBudget.GROUP_CLIENTS_MAX + 50; client++) {
                assertNotNull(
                        asked.request(client, 1, 5_000, new ServiceLimit(0, 0), budget, ++now));
            }
        }
        assertEquals(ClientBudget.GROUP_CLIENTS_MAX, group.expireClients(now));
        assertEquals(10, other.expireClients(now));
        assertEquals(0, group.expireClients(now + 600_000));
    }

    @Test
    void unreadableRecordsAreReportedAndCanBeReplacedOrDeleted() {
        groups.add(SHOP, shop(1_000)).join();
        kv.with("resource_group/settings/default", "junk")
                .with("resource_group/keyspace/settings/9/bad", "junk")
                .with("resource_group/states/shop", "{\"r_u\":{\"tokens\":1e999}}")
                .with("resource_group/keyspace/service_limits/9", "NaN");
        UnreadableKeys unreadable = new UnreadableKeys();
        groups = new ResourceGroups(kv, () -> now, unreadable);
        lead("a");
        assertEquals(3, unreadable.reasons().size());
        assertEquals(10, granted(ask("shop", 10)));
        assertEquals(10, granted(ask("default", 10)));
        assertEquals("junk", kv.get("resource_group/settings/default"));

        groups.delete(new GroupId(9, "bad")).join();
        groups.setServiceLimit(9, 5).join();
        groups.modify(new GroupId(GroupId.NO_KEYSPACE, "default"), Group.defaultSettings()).join();
        assertEquals(Map.of(), unreadable.reasons());
        lead("a");
        assertEquals(Map.of(), unreadable.reasons());
    }

    @Test
    void defaultGroupsThatCannotBeStoredAreNotKeptInMemory() {
        kv.with("leader", "b");
        assertEquals(1, groups.list(77, false).size());
        assertTrue(groups.serviceLimitOf(77).isEmpty());
    }

    @Test
    void aGroupBeginsWithTokensAndWithARate() {
        groups.add(SHOP, shop(0)).join();
        assertEquals(0, fillRate());
        assertEquals(5, granted(ask("shop", 5)));
        assertEquals(10_000, fillRate());
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, "free");
        groups.add(id, group("name: 'free' mode: RUMode")).join();
        assertFalse(groups.get(id, false).getRUSettings().hasRU());
        assertEquals(0, ask("free", 5).getResponses(0).getGrantedRUTokensCount());
    }

    private long fillRate() {
        return groups.get(SHOP, false).getRUSettings().getRU().getSettings().getFillRate();
    }

    @Test
    void statesAreReadAsPdWritesThem() {
        groups.add(SHOP, shop(1_000)).join();
        kv.with(
                "resource_group/states/shop",
                "{\"r_u\":{\"tokens\":-12.5,\"last_update\":\"2001-09-09T03:46:40.123456+02:00\","
                        + "\"initialized\":true},\"ru_consumption\":{\"w_r_u\":4}}");
        lead("a");
        ResourceGroup found = groups.get(SHOP, true);
        assertEquals(-12.5, found.getRUSettings().getRU().getTokens());
        assertEquals(4, found.getRUStats().getWRU());
    }

    @Test
    void aDamagedRecordIsLeftOut() {
        kv.with("resource_group/settings/bad", "\u0000\u0001\u0002");
        kv.with("resource_group/keyspace/settings/x/y", "");
        groups.add(SHOP, shop(1_000)).join();
        lead("a");
        assertEquals(2, groups.list(GroupId.NO_KEYSPACE, false).size());
    }

    @Test
    void aFormerLeaderChangesNothing() {
        kv.with("leader", "b");
        Throwable failure =
                assertThrows(CompletionException.class, () -> groups.add(SHOP, shop(1_000)).join())
                        .getCause();
        assertEquals(PlacementException.class, failure.getClass());
        assertThrows(ApiException.class, () -> groups.get(SHOP, false));
        groups.endTerm();
        assertThrows(PlacementException.class, () -> groups.get(SHOP, false));
    }

    @Test
    void allGroupsOfAKeyspaceTogetherStayBelowItsLimit() {
        groups.setServiceLimit(GroupId.NO_KEYSPACE, 100).join();
        assertEquals("100", kv.get("resource_group/keyspace/service_limits/4294967295"));
        assertEquals(0, granted(ask("default", 1_000)), "nothing is saved up yet");
        now += 2_000;
        TokenBucketsResponse answer = ask("default", 1_000);
        assertEquals(200, granted(answer));
        var bucket = answer.getResponses(0).getGrantedRUTokens(0);
        assertEquals(2_000, bucket.getTrickleTimeMs());
        assertEquals(
                100,
                bucket.getGrantedTokens().getSettings().getBurstLimit(),
                "a client without a limit would not ask again");
        now += 60_000;
        lead("a");
        now += 60_000;
        assertEquals(500, granted(ask("default", 1_000)), "five seconds are saved up");
        groups.setServiceLimit(GroupId.NO_KEYSPACE, 0).join();
        assertEquals(1e9, granted(ask("default", 1e9)));
        assertEquals(Optional.empty(), groups.serviceLimitOf(9));
    }

    @Test
    void theMoreImportantGroupGetsItsPartOfTheLimitFirst() {
        groups.add(SHOP, shop(1_000)).join();
        groups.setServiceLimit(GroupId.NO_KEYSPACE, 800).join();
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, "night");
        String night = "name: 'night' mode: RUMode priority: 1 r_u_settings { r_u { settings {";
        groups.add(id, group(night + " fill_rate: 1000 burst_limit: 1000 } } }")).join();
        double shop = 0;
        double nightly = 0;
        for (int second = 0; second < 60; second++) {
            now += 1_000;
            groups.shareLimits();
            nightly += granted(ask("night", 1_000));
            shop += granted(ask("shop", 1_000));
        }
        assertTrue(shop > 10 * nightly, shop + " and " + nightly);
        assertTrue(shop + nightly <= 800 * 65, shop + " and " + nightly);
    }

    @Test
    void keyspacesHaveGroupsOfTheirOwn() {
        GroupId id = new GroupId(5, "shop");
        assertEquals(
                "[PD:resourcemanager:ErrKeyspaceNotExists]the keyspace does not exist with id 5",
                assertThrows(ApiException.class, () -> groups.get(id, false)).getMessage());
        groups.add(id, shop(1_000)).join();
        assertNotNull(kv.get("resource_group/keyspace/settings/5/shop"));
        assertNotNull(kv.get("resource_group/keyspace/settings/5/default"));
        assertEquals(2, groups.list(5, false).size());
        assertEquals(1, groups.list(GroupId.NO_KEYSPACE, false).size());
        lead("a");
        assertEquals(5, groups.get(id, false).getKeyspaceId().getValue());
    }

    @Test
    void deletedGroupsAreGone() {
        groups.add(SHOP, shop(1_000)).join();
        groups.delete(SHOP).join();
        assertNull(kv.get("resource_group/settings/shop"));
        assertNull(kv.get("resource_group/states/shop"));
        assertEquals(0, ask("shop", 5).getResponsesCount());
        assertEquals(
                "[PD:resourcemanager:ErrKeyspaceNotExists]the keyspace does not exist with id 5",
                assertThrows(ApiException.class, () -> groups.delete(new GroupId(5, "default")))
                        .getMessage());
        GroupId everybody = new GroupId(GroupId.NO_KEYSPACE, GroupId.DEFAULT);
        assertEquals(
                "[PD:resourcemanager:ErrDeleteReservedGroup]cannot delete reserved group",
                assertThrows(ApiException.class, () -> groups.delete(everybody)).getMessage());
    }

    @ParameterizedTest
    @CsvSource(
            useHeadersInDisplayName = true,
            delimiter = '|',
            textBlock =
                    """
                    GROUP                                    | REFUSAL
                    mode: RUMode                             | the group name
                    name: 'g' mode: RUMode priority: 17      | the group priority
                    name: 'g'                                | the group mode
                    name: 'g' mode: RawMode                  | the group mode
                    name: '123456789012345678901234567890123' mode: RUMode | the group name
                    """)
    void invalidGroupsAreRejected(String text, String refusal) {
        ResourceGroup wrong = group(text);
        GroupId id = new GroupId(GroupId.NO_KEYSPACE, wrong.getName());
        assertEquals(
                "[PD:resourcemanager:ErrInvalidGroup]invalid group settings, please check "
                        + refusal,
                assertThrows(ApiException.class, () -> groups.add(id, wrong)).getMessage());
    }

    @Test
    void aRateOfZeroSurvivesAChangeOfLeader() {
        groups.add(SHOP, shop(1_000)).join();
        groups.modify(SHOP, shop(0)).join();
        groups = new ResourceGroups(kv, () -> now);
        lead("a");

        assertEquals(
                0, groups.get(SHOP, false).getRUSettings().getRU().getSettings().getFillRate());
    }
}
