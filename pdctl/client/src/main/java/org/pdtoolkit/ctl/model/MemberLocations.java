package org.pdtoolkit.ctl.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.ConfigApi;
import org.pdtoolkit.ctl.client.Cancellation;
import org.pdtoolkit.ctl.client.Connection;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.ParallelReads;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.MemberStates.Member;
import org.pdtoolkit.schedule.store.StoreInfo;

/**
 * Reads where PD's members run. A location has the form of a store, so that members are selected
 * and grouped by the same rules as stores.
 */
public final class MemberLocations {
    private MemberLocations() {}

    /**
     * Returns each member's address and labels, with its index in the list as the id. A member that
     * does not respond has no labels.
     */
    public static Map<Member, StoreInfo> read(Connection connection, List<Member> members) {
        List<Map<String, String>> labels =
                ParallelReads.map(members, member -> labels(Discovery.quick(connection), member));
        Cancellation.check();
        Map<Member, StoreInfo> locations = new LinkedHashMap<>();
        for (int i = 0; i < members.size(); i++) {
            List<Endpoint> urls = MemberReport.endpoints(members.get(i).clientUrls());
            String address = urls.isEmpty() ? "" : urls.get(0).authority();
            locations.put(members.get(i), StoreInfo.of(i, address, labels.get(i)));
        }
        return locations;
    }

    private static Map<String, String> labels(Connection connection, Member member) {
        PdClient client =
                member.reachable()
                        ? new PdClient(connection.withEndpoints(member.endpoints()))
                        : null;
        return client == null
                ? Map.of()
                : Cancellation.orElse(
                        () -> client.getLocal("get the labels", ConfigApi.ALL).labels(), Map.of());
    }
}
