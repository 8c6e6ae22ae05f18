package org.pdtoolkit.ctl.model;

import java.util.List;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * The calls of one member to another that keep failing.
 *
 * @param name the member that is called
 * @param calls what the calls are for, such as "region sync"
 */
public record FailingCalls(String name, List<String> calls, long seconds, String error) {
    /** Asks one member. pd-server and earlier releases report none. */
    public static List<FailingCalls> read(PdClient client) {
        Object identity = client.jsonIfServed("get the failing calls", MemberIdentity.PATH);
        return Fields.listOrEmpty(identity, "failing_calls").stream()
                .map(tree ->
                        new FailingCalls(
                                Json.text(tree, "name"),
                                MemberIdentity.strings(tree, "calls"),
                                Fields.unsignedOrZero(tree, "seconds"),
                                Json.text(tree, "error")))
                .toList();
    }
}
