package org.pdtoolkit.ctl.model;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pdtoolkit.api.JsonNumber;
import org.pdtoolkit.ctl.client.Json;
import org.pdtoolkit.ctl.client.PdClient;

/**
 * An entry of PD's health endpoint, in which a member pings the others.
 *
 * @param name empty if the member has never started
 * @param id the member id as an unsigned decimal
 */
public record MemberHealth(String name, String id, List<String> clientUrls, boolean healthy) {
    public static final String PATH = "/pd/api/v1/health";

    /** Reads the members as the PD leader sees them. */
    public static List<MemberHealth> read(PdClient client) {
        List<MemberHealth> members = list(client.json("get the member health", PATH));
        if (members.isEmpty()) {
            throw Fields.invalid("the list of members is empty");
        }
        return members;
    }

    /** Reads the members as the responding member sees them. Needs no quorum. */
    public static List<MemberHealth> readLocal(PdClient client) {
        return list(Json.parse(client.getLocal("get the members", PATH).body()));
    }

    /** Returns the entries of a response. */
    public static List<MemberHealth> list(Object response) {
        List<MemberHealth> members = new ArrayList<>();
        for (Object item : Fields.items(response)) {
            Members.Member member = Members.member(item);
            members.add(
                    new MemberHealth(
                            member.name(),
                            member.id(),
                            member.clientUrls(),
                            Fields.flagOrFalse(item, "health")));
        }

        return members;
    }

    /** Returns this entry in the form of PD's response. */
    public Map<String, Object> json() {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", name);
        json.put("member_id", new JsonNumber(id));
        json.put("client_urls", clientUrls.isEmpty() ? null : clientUrls);
        json.put("health", healthy);
        return json;
    }
}
