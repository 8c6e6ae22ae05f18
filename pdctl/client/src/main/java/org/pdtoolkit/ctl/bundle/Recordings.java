package org.pdtoolkit.ctl.bundle;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pdtoolkit.api.Route;
import org.pdtoolkit.ctl.client.Endpoint;
import org.pdtoolkit.ctl.client.TransportFailure;

/** Finds the recorded outcomes of requests. Immutable. */
final class Recordings {
    /** The size limit for a response that is held in memory, as for one from the network. */
    static final int BODY_BYTES_MAX = 256 << 20;

    private final Archive archive;
    private final Map<RequestKey, Recording> byKey = new LinkedHashMap<>();
    private final Map<String, List<String>> aliases = new HashMap<>();
    private final Map<String, TransportFailure> silent = new HashMap<>();

    Recordings(Archive archive, Manifest manifest) {
        this.archive = archive;
        Set<String> responded = new HashSet<>();
        for (Recording recording : manifest.requests()) {
            if (recording.transportFailure() != null) {
                silent.putIfAbsent(recording.from(), recording.transportFailure());
            } else {
                responded.add(recording.from());
            }
            // A file may have been deleted before the bundle was passed on.
            if (recording.file().isEmpty() || archive.has(recording.file())) {
                byKey.merge(
                        recording.key(),
                        recording,
                        (old, later) ->
                                old.transportFailure() == null && later.transportFailure() != null
                                        ? old
                                        : later);
            }
        }
        silent.keySet().removeAll(responded);
        for (Manifest.Member member : manifest.members()) {
            member.urls().forEach(url -> aliases.putIfAbsent(url, member.urls()));
        }
    }

    /** Returns why an address responded to no request at all, or {@code null}. */
    TransportFailure silence(Endpoint member) {
        return silent.get(member.base());
    }

    /** Returns the outcome, also if it was recorded at another URL of the member, or null. */
    Recording find(RequestKey key) {
        Recording found = byKey.get(key);
        for (String url : aliases.getOrDefault(key.member(), List.of())) {
            if (found == null) {
                found = byKey.get(new RequestKey(url, key.path(), key.message()));
            }
        }
        return found;
    }

    /** Returns the outcome of a GET for the whole cluster, or {@code null}. */
    Recording find(Route<?> route) {
        return find(new RequestKey("", route.path(), ""));
    }

    /** Returns the outcomes for a route, from all members and with any parameters. */
    List<Recording> ofRoute(Route<?> route) {
        return byKey.values().stream().filter(one -> route.matches(one.key().path())).toList();
    }

    byte[] bytes(Recording recording) {
        return recording.file().isEmpty()
                ? new byte[0]
                : archive.read(recording.file(), BODY_BYTES_MAX);
    }

    String text(Recording recording) {
        return withoutBom(bytes(recording));
    }

    /** Decodes UTF-8. An editor may have added a byte order mark. */
    static String withoutBom(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }
}
