package org.pdtoolkit.pdapi.http.region;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import java.io.IOException;
import java.util.HexFormat;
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

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /**
     * The frequent field names. They are encoded once, since a list repeats them a million times.
     */
    private enum Field {
        ID,
        START_KEY,
        END_KEY,
        CONF_VER,
        VERSION,
        STORE_ID,
        ROLE,
        ROLE_NAME,
        CPU_USAGE,
        WRITTEN_BYTES,
        READ_BYTES,
        WRITTEN_KEYS,
        READ_KEYS,
        APPROXIMATE_SIZE,
        APPROXIMATE_KEYS,
        APPROXIMATE_KV_SIZE,
        APPROXIMATE_COLUMNAR_KV_SIZE,
        DOWN_SECONDS,
        BUCKET_VERSION;

        @SuppressWarnings("ImmutableEnumChecker") // It only caches its encoded forms.
        private final SerializedString encoded =
                new SerializedString(name().toLowerCase(Locale.ROOT));
    }

    private RegionJson() {}

    /**
     * Writes one region.
     *
     * @param region the region, or null to write an empty placeholder
     */
    static void write(JsonGenerator json, Region region) throws IOException {
        Region shown = region == null ? NONE : region;
        json.writeStartObject();
        unsigned(json, Field.ID, shown.id());
        key(json, Field.START_KEY, shown.startKey());
        key(json, Field.END_KEY, shown.endKey());
        if (region != null) {
            json.writeObjectFieldStart("epoch");
            unlessZero(json, Field.CONF_VER, region.epoch().confVer());
            unlessZero(json, Field.VERSION, region.epoch().version());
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
                unlessZero(json, Field.DOWN_SECONDS, down.seconds());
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
        unlessZero(json, Field.BUCKET_VERSION, details.bucketVersion());
        if (!details.replication().isEmpty()) {
            json.writeObjectFieldStart("replication_status");
            json.writeStringField("state", details.replication());
            GoJson.unsignedField(json, "state_id", details.replicationId());
            json.writeEndObject();
        }
    }

    static String key(Bytes key) {
        return HEX.formatHex(key.toArray());
    }

    private static void key(JsonGenerator json, Field field, Bytes key) throws IOException {
        byte[] digits = new byte[2 * key.size()];
        for (int i = 0; i < key.size(); i++) {
            digits[2 * i] = (byte) HEX.toHighHexDigit(key.at(i));
            digits[2 * i + 1] = (byte) HEX.toLowHexDigit(key.at(i));
        }
        json.writeFieldName(field.encoded);
        json.writeRawUTF8String(digits, 0, digits.length);
    }

    private static void signed(JsonGenerator json, Field field, long value) throws IOException {
        json.writeFieldName(field.encoded);
        json.writeNumber(value);
    }

    private static void unsigned(JsonGenerator json, Field field, long value) throws IOException {
        json.writeFieldName(field.encoded);
        GoJson.unsigned(json, value);
    }

    private static void unlessZero(JsonGenerator json, Field field, long value) throws IOException {
        if (value != 0) {
            unsigned(json, field, value);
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
        json.writeFieldName(Field.ROLE_NAME.encoded);
        json.writeString(peer == null ? "" : name(peer.role()));
        if (peer != null) {
            if (peer.isLearner()) {
                json.writeBooleanField("is_learner", true);
            }
            unlessZero(json, Field.ID, peer.id());
            unlessZero(json, Field.STORE_ID, peer.storeId());
            unlessZero(json, Field.ROLE, peer.role().ordinal());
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
        signed(json, Field.CPU_USAGE, flow.cpuMillis());
        unsigned(json, Field.WRITTEN_BYTES, flow.writtenBytes());
        unsigned(json, Field.READ_BYTES, flow.readBytes());
        unsigned(json, Field.WRITTEN_KEYS, flow.writtenKeys());
        unsigned(json, Field.READ_KEYS, flow.readKeys());
        signed(json, Field.APPROXIMATE_SIZE, flow.sizeMib());
        signed(json, Field.APPROXIMATE_KEYS, flow.keys());
        signed(json, Field.APPROXIMATE_KV_SIZE, flow.kvMib());
        signed(json, Field.APPROXIMATE_COLUMNAR_KV_SIZE, flow.columnarMib());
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
