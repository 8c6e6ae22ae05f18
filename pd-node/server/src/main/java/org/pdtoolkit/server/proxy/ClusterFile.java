package org.pdtoolkit.server.proxy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.net.rest.GoJson;
import org.pdtoolkit.storage.support.DurableFiles;

/**
 * The proxy's only file, {@code <data-dir>/proxy/cluster}, which holds {@code
 * {"PeerURLs":[...],"ClusterID":"HEX","Endpoints":[...]}}. Only the first field is required.
 *
 * <p>Not thread-safe.
 */
final class ClusterFile {
    private static final String PEERS = "PeerURLs";
    private static final String CLUSTER_ID = "ClusterID";
    private static final String ENDPOINTS = "Endpoints";
    private static final JsonFactory FACTORY = new JsonFactory();

    private final Path file;

    /**
     * What the proxy knows of its cluster.
     *
     * @param clusterId the id of the Raft cluster, or 0 until a member has responded
     * @param endpoints the configured endpoints at which that cluster was found
     */
    record Content(List<String> peerUrls, long clusterId, List<String> endpoints) {}

    ClusterFile(Path dataDir) {
        this.file = dataDir.resolve("proxy").resolve("cluster");
    }

    /** Returns whether a proxy has used this data directory. */
    static boolean present(Path dataDir) {
        return Files.isDirectory(dataDir.resolve("proxy"));
    }

    /** Returns the content, which has no URLs if the file does not exist. */
    Content read() throws IOException {
        if (!Files.exists(file)) {
            return new Content(List.of(), 0, List.of());
        }
        List<String> peers = new ArrayList<>();
        List<String> endpoints = new ArrayList<>();
        long clusterId = 0;
        try (JsonParser json = FACTORY.createParser(Files.readAllBytes(file))) {
            String field = "";
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    field = json.currentName();
                } else if (token == JsonToken.VALUE_STRING && field.equals(PEERS)) {
                    peers.add(json.getText());
                } else if (token == JsonToken.VALUE_STRING && field.equals(ENDPOINTS)) {
                    endpoints.add(json.getText());
                } else if (token == JsonToken.VALUE_STRING && field.equals(CLUSTER_ID)) {
                    clusterId = Long.parseUnsignedLong(json.getText(), 16);
                }
            }
        } catch (NumberFormatException e) {
            throw new IOException("invalid " + CLUSTER_ID + "; expected a hexadecimal number", e);
        }
        return new Content(List.copyOf(peers), clusterId, List.copyOf(endpoints));
    }

    /** Saves the content atomically and durably. */
    void write(Content content) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream(128);
        try (JsonGenerator json = FACTORY.createGenerator(out)) {
            json.writeStartObject();
            GoJson.arrayField(json, PEERS, content.peerUrls());
            json.writeStringField(CLUSTER_ID, Long.toHexString(content.clusterId()));
            GoJson.arrayField(json, ENDPOINTS, content.endpoints());
            json.writeEndObject();
        }
        DurableFiles.createDirectories(file.getParent());
        DurableFiles.replace(file, out.toByteArray());
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
