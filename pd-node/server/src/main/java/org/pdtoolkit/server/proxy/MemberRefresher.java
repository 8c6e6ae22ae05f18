package org.pdtoolkit.server.proxy;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.member.peer.PeerHttpClient;
import org.pdtoolkit.net.errors.CauseChain;
import org.pdtoolkit.net.member.Destination;
import org.pdtoolkit.net.member.MemberConnection;
import org.pdtoolkit.net.member.MemberConnections;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.work.BackgroundPool;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;
import org.pdtoolkit.wire.etcdserverpb.MemberListResponse;

/**
 * Refreshes the member list periodically, through the known peer URLs or, if any are configured,
 * through client URLs. If none of those responds, it asks the configured URLs again.
 *
 * <p>The proxy stays with the first cluster that it has found, and ignores the lists of others.
 *
 * <p>Runs on its own non-daemon thread, which keeps the process alive.
 */
final class MemberRefresher implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(MemberRefresher.class);
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);
    private static final int REQUEST_MILLIS = 5_000;

    private final ProxySettings settings;
    private final ClusterFile file;
    private final Endpoints endpoints;
    private final MemberConnections members;
    private final Supplier<List<String>> configuredPeerUrls;
    private final Thread thread = new Thread(this::run, "proxy-members");
    private final BackgroundPool discovery = new BackgroundPool("proxy-discovery", 1, 1);
    private ClusterFile.Content saved;
    private List<String> clientUrls;
    private String lastProblem = "";

    /** The lookup of the configured peer URLs, which may wait for a discovery service. */
    private CompletableFuture<List<String>> lookup;

    /** The URLs of all members of a cluster. */
    private record Urls(long clusterId, List<String> peers, List<String> clients) {
        long countOf(List<String> urls) {
            return urls.stream()
                    .filter(url -> peers.contains(url) || clients.contains(url))
                    .count();
        }
    }

    /**
     * Creates the refresher.
     *
     * @param saved has the peer URLs to query first, unless {@link ProxySettings#endpoints} is set
     */
    MemberRefresher(
            ProxySettings settings,
            ClusterFile file,
            ClusterFile.Content saved,
            Endpoints endpoints,
            MemberConnections members,
            Supplier<List<String>> configuredPeerUrls) {
        this.settings = settings;
        this.file = file;
        this.saved = saved;
        this.endpoints = endpoints;
        this.clientUrls = settings.endpoints();
        this.members = members;
        this.configuredPeerUrls = configuredPeerUrls;
        // Other endpoints in the configuration may name another cluster on purpose.
        if (saved.endpoints().equals(settings.endpoints())) {
            endpoints.setClusterId(saved.clusterId());
        }
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            while (true) {
                long left = poll() ? settings.times().refresh().toNanos() : 0;
                long step = Math.min(settings.times().refresh().toNanos(), RETRY_PAUSE.toNanos());
                do {
                    TimeUnit.NANOSECONDS.sleep(step);
                    left -= step;
                } while (left > 0 && !endpoints.available().isEmpty());
            }
        } catch (InterruptedException stopped) {
            LOG.debug("stopped refreshing the member list");
        }
    }

    /** Returns whether a member has responded. */
    private boolean poll() {
        List<String> known = settings.endpoints().isEmpty() ? saved.peerUrls() : clientUrls;
        List<String> problems = new ArrayList<>();
        Optional<Urls> found =
                ask(known, problems)
                        .or(() ->
                                ask(
                                        configuredUrls().stream()
                                                .filter(url -> !known.contains(url))
                                                .toList(),
                                        problems));
        found.ifPresent(this::update);
        if (found.isPresent()) {
            problems.removeIf(problem -> !problem.contains("another cluster"));
        }
        String problem = String.join("; ", problems);
        if (!problem.equals(lastProblem) && !problem.isEmpty()) {
            LOG.warn(
                    "{}: {}",
                    found.isPresent() ? "skipping an address" : "cannot fetch the member list",
                    problem);
        }
        lastProblem = problem;
        return found.isPresent();
    }

    private List<String> configuredUrls() {
        if (!settings.endpoints().isEmpty()) {
            return settings.endpoints();
        }
        if (lookup == null) {
            lookup = discovery.submit(configuredPeerUrls).exceptionally(failure -> List.of());
        }
        if (!lookup.isDone()) {
            return List.of();
        }
        List<String> urls = lookup.join();
        lookup = null;
        return urls;
    }

    /**
     * Returns the first list of the proxy's cluster. Until that cluster is known, one of the URLs
     * may already be a stranger's, so the list that has most of them wins.
     */
    private Optional<Urls> ask(List<String> asked, List<String> problems) {
        long own = endpoints.clusterId();
        Urls best = null;
        for (String url : asked) {
            try {
                Urls urls =
                        settings.endpoints().isEmpty()
                                ? fetchFromPeerUrl(url)
                                : fetchFromClientUrl(url);
                if (own != 0 && urls.clusterId() != own) {
                    problems.add(
                            ("%s belongs to another cluster (%x, expected %x); to use that one,"
                                            + " delete %s and restart")
                                    .formatted(url, urls.clusterId(), own, file));
                } else if (urls.clients().isEmpty()) {
                    problems.add(url + " lists no client URLs yet");
                } else if (own != 0 || 2 * urls.countOf(asked) > asked.size()) {
                    return Optional.of(urls);
                } else if (best == null || urls.countOf(asked) > best.countOf(asked)) {
                    best = urls;
                }
            } catch (IOException | IllegalArgumentException | StatusRuntimeException e) {
                problems.add(url + ": " + CauseChain.describe(e));
            }
        }
        return Optional.ofNullable(best);
    }

    private void update(Urls urls) {
        clientUrls = urls.clients();
        List<URI> usable = new ArrayList<>();
        for (String url : clientUrls) {
            try {
                MemberUrl.of(url);
                usable.add(URI.create(url));
            } catch (IllegalArgumentException e) {
                LOG.warn("ignoring invalid client URL {} advertised by a member", url);
            }
        }
        endpoints.setClusterId(urls.clusterId());
        if (endpoints.update(usable)) {
            LOG.info("the members' client URLs are {}", clientUrls);
        }
        ClusterFile.Content content =
                new ClusterFile.Content(
                        urls.peers().stream().sorted().toList(),
                        urls.clusterId(),
                        settings.endpoints());
        if (!content.peerUrls().isEmpty() && !content.equals(saved)) {
            saved = content;
            try {
                file.write(content);
            } catch (IOException e) {
                LOG.error("cannot save the members' peer URLs to {}: {}", file, e.toString());
            }
        }
    }

    private Urls fetchFromPeerUrl(String url) throws IOException {
        SSLSocketFactory tls =
                settings.tls()
                        .map(files -> TlsContexts.jdkClient(files).getSocketFactory())
                        .orElse(null);
        PeerHttpClient.Listing listing =
                PeerHttpClient.members(URI.create(url), tls, REQUEST_MILLIS);
        return new Urls(
                listing.clusterId(),
                listing.members().stream()
                        .flatMap(member -> member.peerUrls().stream())
                        .distinct()
                        .toList(),
                listing.members().stream()
                        .flatMap(member -> member.clientUrls().stream())
                        .distinct()
                        .toList());
    }

    private Urls fetchFromClientUrl(String url) {
        try (MemberConnection connection = members.dedicated()) {
            MemberListResponse list =
                    ClusterGrpc.newBlockingStub(connection.channel(Destination.at(url)))
                            .withDeadlineAfter(REQUEST_MILLIS, TimeUnit.MILLISECONDS)
                            .memberList(MemberListRequest.getDefaultInstance());
            return new Urls(
                    list.getHeader().getClusterId(),
                    list.getMembersList().stream()
                            .flatMap(member -> member.getPeerURLsList().stream())
                            .distinct()
                            .toList(),
                    list.getMembersList().stream()
                            .flatMap(member -> member.getClientURLsList().stream())
                            .distinct()
                            .toList());
        }
    }

    @Override
    public void close() {
        thread.interrupt();
        discovery.close();
        members.close();
    }
}
