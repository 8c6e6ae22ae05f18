package org.pdtoolkit.pdapi.http.region;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.schedule.region.Peer;
import org.pdtoolkit.schedule.region.PeerRole;
import org.pdtoolkit.schedule.region.Region;
import org.pdtoolkit.schedule.region.RegionDetails;
import org.pdtoolkit.schedule.region.RegionFlow;

/**
 * Writes regions in PD's JSON format.
 *
 * <p>Source: {@code RegionInfo} in PD's {@code pkg/response/region.go}.
 */
public final class RegionJson {
    /**
     * The empty region that is written in place of a missing one, such as a sibling that does not
     * exist.
     */
    private static final Region NONE = Region.builder(0).build();

    private RegionJson() {}

    /**
     * Writes one region.
     *
     * @param region the region, or null to write an empty placeholder
     */
    static void write(JsonGenerator json, Region region) throws IOException {
        Region shown = region == null ? NONE : region;
        json.writeStartObject();
        GoJson.unsignedField(json, "id", shown.id());
        json.writeStringField("start_key", key(shown.startKey()));
        json.writeStringField("end_key", key(shown.endKey()));
        if (region != null) {
            json.writeObjectFieldStart("epoch");
            unlessZero(json, "conf_ver", region.epoch().confVer());
            unlessZero(json, "version", region.epoch().version());
            json.writeEndObject();
        }
        peers(json, "peers", shown.peers());
        json.writeFieldName("leader");
        peer(json, shown.leader());
        if (!shown.downPeers().isEmpty()) {
            json.writeArrayFieldStart("down_peers");
            for (Region.DownPeer down : shown.downPeers()) {
                json.writeStartObject();
                json.writeFieldName("peer");
                peer(json, down.peer());
                unlessZero(json, "down_seconds", down.seconds());
                json.writeEndObject();
            }
            json.writeEndArray();
        }
        peers(json, "pending_peers", shown.pendingPeers());
        flow(json, shown.flow());
        details(json, shown.details());
        json.writeEndObject();
    }

    private static void details(JsonGenerator json, RegionDetails details) throws IOException {
        if (!details.buckets().isEmpty()) {
            GoJson.arrayField(
                    json, "buckets", details.buckets().stream().map(RegionJson::key).toList());
        }
        unlessZero(json, "bucket_version", details.bucketVersion());
        if (!details.replication().isEmpty()) {
            json.writeObjectFieldStart("replication_status");
            json.writeStringField("state", details.replication());
            GoJson.unsignedField(json, "state_id", details.replicationId());
            json.writeEndObject();
        }
    }

    static String key(Bytes key) {
        return key.toHex().toUpperCase(Locale.ROOT);
    }

    private static void unlessZero(JsonGenerator json, String name, long value) throws IOException {
        if (value != 0) {
            GoJson.unsignedField(json, name, value);
        }
    }

    static void peers(JsonGenerator json, String name, List<Peer> peers) throws IOException {
        if (!peers.isEmpty()) {
            json.writeArrayFieldStart(name);
            for (Peer peer : peers) {
                peer(json, peer);
            }
            json.writeEndArray();
        }
    }

    private static void peer(JsonGenerator json, Peer peer) throws IOException {
        json.writeStartObject();
        json.writeStringField("role_name", peer == null ? "" : name(peer.role()));
        if (peer != null) {
            if (peer.isLearner()) {
                json.writeBooleanField("is_learner", true);
            }
            unlessZero(json, "id", peer.id());
            unlessZero(json, "store_id", peer.storeId());
            unlessZero(json, "role", peer.role().ordinal());
            if (peer.witness()) {
                json.writeBooleanField("is_witness", true);
            }
        }
        json.writeEndObject();
    }

    private static String name(PeerRole role) {
        return switch (role) {
            case VOTER -> "Voter";
            case LEARNER -> "Learner";
            case INCOMING_VOTER -> "IncomingVoter";
            case DEMOTING_VOTER -> "DemotingVoter";
        };
    }

    private static void flow(JsonGenerator json, RegionFlow flow) throws IOException {
        json.writeNumberField("cpu_usage", flow.cpuMillis());
        GoJson.unsignedField(json, "written_bytes", flow.writtenBytes());
        GoJson.unsignedField(json, "read_bytes", flow.readBytes());
        GoJson.unsignedField(json, "written_keys", flow.writtenKeys());
        GoJson.unsignedField(json, "read_keys", flow.readKeys());
        json.writeNumberField("approximate_size", flow.sizeMib());
        json.writeNumberField("approximate_keys", flow.keys());
        json.writeNumberField("approximate_kv_size", flow.kvMib());
        json.writeNumberField("approximate_columnar_kv_size", flow.columnarMib());
    }

    /** Returns a peer without the derived fields {@code role_name} and {@code is_learner}. */
    public static Map<String, Object> plainPeer(Peer peer) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", peer.id());
        json.put("store_id", peer.storeId());
        if (peer.role() != PeerRole.VOTER) {
            json.put("role", (long) peer.role().ordinal());
        }
        if (peer.witness()) {
            json.put("is_witness", true);
        }
        return json;
    }
}
