package org.pdtoolkit.member.peer;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLSocketFactory;
import org.pdtoolkit.http.HttpResult;
import org.pdtoolkit.http.HttpSender;
import org.pdtoolkit.kv.KvError;
import org.pdtoolkit.kv.KvException;
import org.pdtoolkit.kv.group.Member;
import org.pdtoolkit.kv.group.MemberUrl;

/** A blocking client for the {@link PeerHttp} endpoints of another member. Thread-safe. */
public final class PeerHttpClient {
    /** The reason to give when {@link #runsEtcd} returns true. */
    public static final String ETCD_REFUSAL =
            "the cluster runs pd-server or etcd, and pd-node cannot be a member of it; nothing was"
                    + " changed. Start this member with the cluster's program, or move the whole"
                    + " cluster to pd-node: see 'pdctl migrate --help'";

    private static final int BODY_BYTES_MAX = 1 << 20;
    private static final int PROMOTE_TIMEOUT_MILLIS = 10_000;
    private static final JsonFactory FACTORY = new JsonFactory();

    /** A cluster's id and members, as reported by one member. */
    public record Listing(long clusterId, List<Member> members) {}

    private PeerHttpClient() {}

    /**
     * Fetches the cluster id and the member list from a peer.
     *
     * @param tls the TLS socket factory, or {@code null} for plaintext
     * @throws IOException if the request fails or the response is not a member list
     */
    public static Listing members(URI peer, SSLSocketFactory tls, int timeoutMillis)
            throws IOException {
        HttpResult reply = send(peer, "GET", "/members", tls, timeoutMillis);
        String clusterId = reply.header(PeerHttp.CLUSTER_ID).orElse(null);
        if (reply.status() != HttpURLConnection.HTTP_OK || clusterId == null) {
            throw new IOException(
                    "the response is not a member list (HTTP status " + reply.status() + ")");
        }
        try {
            return new Listing(Long.parseUnsignedLong(clusterId, 16), parse(reply.body()));
        } catch (NumberFormatException e) {
            throw new IOException("invalid cluster id: " + clusterId, e);
        }
    }

    /**
     * Returns whether the first started voter that responds runs pd-server or etcd, whose peer
     * protocol pd-node does not speak. Returns false if none responds.
     */
    public static boolean runsEtcd(Listing cluster, SSLSocketFactory tls, int timeoutMillis) {
        List<URI> peers =
                cluster.members().stream()
                        .filter(member -> !member.learner() && !member.name().isEmpty())
                        .flatMap(member -> member.peerUrls().stream())
                        .map(URI::create)
                        .toList();
        for (URI peer : peers) {
            try {
                if (members(peer, tls, timeoutMillis).clusterId() == cluster.clusterId()) {
                    return servesEtcdProbe(peer, tls, timeoutMillis);
                }
            } catch (IOException e) {
                // Try the next URL.
                continue;
            }
        }
        return false;
    }

    /** Calls the health probe of etcd's Raft transport, which no release of pd-node has. */
    private static boolean servesEtcdProbe(URI peer, SSLSocketFactory tls, int timeoutMillis)
            throws IOException {
        return send(peer, "GET", "/raft/probing", tls, timeoutMillis).status()
                == HttpURLConnection.HTTP_OK;
    }

    /**
     * Asks the leader at {@code urls} to promote a learner. Fails with the errors of {@code
     * MemberChanges}.
     */
    static void promote(List<URI> urls, long learner, SSLSocketFactory tls) {
        for (URI url : urls) {
            try {
                String path = "/members/promote/" + Long.toUnsignedString(learner);
                HttpResult reply = send(url, "POST", path, tls, PROMOTE_TIMEOUT_MILLIS);
                if (reply.status() == HttpURLConnection.HTTP_OK) {
                    return;
                }
                throw new KvException(error(reply));
            } catch (IOException e) {
                // Try the member's next URL.
                continue;
            }
        }
        throw new KvException(KvError.TIMEOUT);
    }

    private static HttpResult send(
            URI peer, String method, String path, SSLSocketFactory tls, int timeoutMillis)
            throws IOException {
        String origin = peer.getScheme() + "://" + peer.getRawAuthority();
        if (!MemberUrl.isValid(origin)) {
            throw new IOException("expected a URL with a host and a port, got " + peer);
        }
        Duration timeout = Duration.ofMillis(timeoutMillis);
        try (HttpSender sender =
                new HttpSender(timeout, tls == null ? HttpSender::systemTls : () -> tls)) {
            return sender.exchange(
                    HttpSender.target(MemberUrl.of(origin), null),
                    HttpSender.request(method, path),
                    timeout,
                    response -> HttpResult.read(response, BODY_BYTES_MAX));
        }
    }

    private static KvError error(HttpResult reply) {
        try {
            return KvError.valueOf(reply.text().strip());
        } catch (IllegalArgumentException e) {
            return KvError.TIMEOUT;
        }
    }

    private static List<Member> parse(byte[] json) throws IOException {
        List<Member> members = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(json)) {
            expect(parser.nextToken(), JsonToken.START_ARRAY);
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                expect(parser.currentToken(), JsonToken.START_OBJECT);
                members.add(member(parser));
            }
        }
        return members;
    }

    private static Member member(JsonParser parser) throws IOException {
        long id = 0;
        String name = "";
        boolean learner = false;
        List<String> peers = List.of();
        List<String> clients = List.of();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String field = parser.currentName();
            parser.nextToken();
            switch (field) {
                case "id" -> id = parser.getBigIntegerValue().longValue();
                case "name" -> name = parser.getText();
                case "isLearner" -> learner = parser.getBooleanValue();
                case "peerURLs" -> peers = readStrings(parser);
                case "clientURLs" -> clients = readStrings(parser);
                default -> parser.skipChildren();
            }
        }
        return new Member(id, name, peers, clients, learner);
    }

    private static List<String> readStrings(JsonParser parser) throws IOException {
        expect(parser.currentToken(), JsonToken.START_ARRAY);
        List<String> texts = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            expect(parser.currentToken(), JsonToken.VALUE_STRING);
            texts.add(parser.getText());
        }
        return texts;
    }

    private static void expect(JsonToken is, JsonToken wanted) throws IOException {
        if (is != wanted) {
            throw new IOException("expected " + wanted + " in the list of members, found " + is);
        }
    }
}
