package org.pdtoolkit.server.start.discovery;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A response of the etcd v2 keys API: a node or an error.
 *
 * @param node {@code null} for an error
 * @param index the store's index at the time of the response; 0 if unknown
 * @param errorCode 0 if there is no error
 */
record KeysReply(Node node, long index, int errorCode, String message) {

    /**
     * A key or a directory.
     *
     * @param value empty for a directory
     * @param children the entries of a directory
     */
    record Node(
            String key, String value, long createdIndex, long modifiedIndex, List<Node> children) {
        private long newest() {
            return children.stream().mapToLong(Node::newest).reduce(modifiedIndex, Math::max);
        }
    }

    /**
     * Parses a response body.
     *
     * @param index the index from the response header; if 0, the highest index among the nodes is
     *     used
     * @throws org.pdtoolkit.member.start.NodeStartException if the body is not a keys API response
     */
    static KeysReply parse(byte[] body, long index) {
        Node node = null;
        int errorCode = 0;
        String message = "";
        try (JsonParser json = new JsonFactory().createParser(body)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw badEndpoint("expected a JSON object");
            }
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                json.nextToken();
                switch (field) {
                    case "node" -> node = node(json);
                    case "errorCode" -> errorCode = json.getValueAsInt();
                    case "message" -> message = json.getValueAsString("");
                    default -> json.skipChildren();
                }
            }
        } catch (IOException e) {
            throw badEndpoint(e.getMessage().lines().findFirst().orElse("not JSON"));
        }
        if (node == null && errorCode == 0) {
            throw badEndpoint("the response has neither a node nor an error");
        }
        return new KeysReply(
                node, index == 0 && node != null ? node.newest() : index, errorCode, message);
    }

    private static Node node(JsonParser json) throws IOException {
        if (json.currentToken() != JsonToken.START_OBJECT) {
            throw badEndpoint("expected a JSON object for a key or directory node");
        }
        String key = "";
        String value = "";
        long created = 0;
        long modified = 0;
        List<Node> children = new ArrayList<>();
        while (json.nextToken() == JsonToken.FIELD_NAME) {
            String field = json.currentName();
            json.nextToken();
            switch (field) {
                case "key" -> key = json.getValueAsString("");
                case "value" -> value = json.getValueAsString("");
                case "createdIndex" -> created = json.getValueAsLong();
                case "modifiedIndex" -> modified = json.getValueAsLong();
                case "nodes" -> {
                    while (json.nextToken() == JsonToken.START_OBJECT) {
                        children.add(node(json));
                    }
                }
                default -> json.skipChildren();
            }
        }
        return new Node(key, value, created, modified, List.copyOf(children));
    }

    /** Returns the node, or throws if the response is an error. */
    Node nodeOrThrow() {
        if (node == null) {
            throw DiscoveryProtocol.failure(
                    message, "the discovery service returned error " + errorCode);
        }
        return node;
    }

    private static RuntimeException badEndpoint(String detail) {
        return DiscoveryProtocol.failure(
                "discovery: bad discovery endpoint",
                "the URL does not serve the etcd v2 keys API: " + detail);
    }
}
