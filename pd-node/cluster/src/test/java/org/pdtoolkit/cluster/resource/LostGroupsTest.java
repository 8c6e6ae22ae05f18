package org.pdtoolkit.cluster.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.cluster.support.MemoryKv;
import org.pdtoolkit.kv.Op;
import org.pdtoolkit.placement.election.LeaderWriter;
import org.pdtoolkit.placement.keys.KeyPath;
import org.pdtoolkit.wire.ApiException;
import org.pdtoolkit.wire.resource_manager.GroupMode;
import org.pdtoolkit.wire.resource_manager.ResourceGroup;

/** Tests TiDB's ALTER and DROP for a group that PD does not have. */
class LostGroupsTest {
    private final MemoryKv kv = new MemoryKv();
    private final ResourceGroups groups = new ResourceGroups(kv, () -> 0);

    @ParameterizedTest
    @ValueSource(longs = {GroupId.NO_KEYSPACE, 5})
    void bothSucceedOnlyAfterARecovery(long keyspace) {
        kv.put(Op.Put.of(KeyPath.CLUSTER_ID, Bytes.ofLong(7))).join();
        groups.begin(new LeaderWriter(kv, List.of()), failure -> assertNull(failure));
        GroupId id = new GroupId(keyspace, "shop");
        ResourceGroup shop =
                ResourceGroup.newBuilder()
                        .setName("shop")
                        .setMode(GroupMode.RUMode)
                        .setPriority(8)
                        .build();
        assertThrows(ApiException.class, () -> groups.modify(id, shop).join());
        assertThrows(ApiException.class, () -> groups.delete(id).join());

        kv.with(MemoryKv.ROOT + KeyPath.RECOVERED, "");
        groups.delete(id).join();
        groups.modify(id, shop).join();
        assertEquals(8, groups.get(id, false).getPriority());
        assertThrows(
                ApiException.class,
                () -> groups.delete(new GroupId(keyspace, GroupId.DEFAULT)).join());
    }
}
