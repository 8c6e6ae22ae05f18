package org.pdtoolkit.server.proxy;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.Logger;
import org.pdtoolkit.kv.group.MemberUrl;
import org.pdtoolkit.net.errors.CauseChain;
import org.pdtoolkit.net.port.LazyHttpClient;
import org.pdtoolkit.net.port.Outbound;
import org.pdtoolkit.net.tls.ClientUrls;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.wire.etcdserverpb.ClusterGrpc;
import org.pdtoolkit.wire.etcdserverpb.Member;
import org.pdtoolkit.wire.etcdserverpb.MemberListRequest;

/**
 * Refreshes the member list periodically, through the known peer URLs or, if any are configured,
 * through client URLs. The first successful response is used, and its peer URLs are saved for the
 * next start.
 *
 * <p>Runs on its own non-daemon thread, which keeps the process alive.
 */
final class MemberRefresher implements AutoCloseable {
    private static final Logger LOG = LogManager.getLogger(MemberRefresher.class);
    private static final JsonFactory FACTORY = new JsonFactory();
    private static final Duration PAUSE_WHILE_EMPTY = Duration.ofSeconds(1);
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final ProxySettings settings;
    private final ClusterFile file;
    private final Endpoints endpoints;
    private final LazyHttpClient members;
    private final Thread thread = new Thread(this::run, "proxy-members");
    private List<String> peerUrls;
    private List<String> clientUrls;
    private String lastProblem = "";

    /** The URLs of all members. */
    private record Urls(Set<String> peers, Set<String> clients) {}

    /**
     * Creates the refresher.
     *
     * @param peerUrls the peer URLs to query first; may be empty if {@link ProxySettings#endpoints}
     *     is set
     */
    MemberRefresher(
            ProxySettings settings,
            ClusterFile file,
            Endpoints endpoints,
            LazyHttpClient members,
            List<String> peerUrls) {
        this.settings = settings;
        this.file = file;
        this.endpoints = endpoints;
        this.peerUrls = peerUrls;
        this.clientUrls = settings.endpoints();
        this.members = members;
    }

    void start() {
        thread.start();
    }

    private void run() {
        // Create the HTTP client here rather than on the event loop of the first request.
        members.prepare();
        try {
            while (true) {
                poll();
                Duration pause =
                        endpoints.isEmpty() ? PAUSE_WHILE_EMPTY : settings.times().refresh();
                TimeUnit.NANOSECONDS.sleep(pause.toNanos());
            }
        } catch (InterruptedException stopped) {
            LOG.debug("stopped refreshing the member list");
        }
    }

    private void poll() throws InterruptedException {
        List<String> asked =
                settings.endpoints().isEmpty()
                        ? peerUrls
                        : ClientUrls.inCallOrder(clientUrls, settings.tls());
        List<String> problems = new ArrayList<>();
        for (String url : asked) {
            try {
                Urls urls =
                        settings.endpoints().isEmpty()
                                ? fetchFromPeerUrl(url)
                                : fetchFromClientUrl(url);
                if (!urls.clients().isEmpty()) {
                    update(urls);
                    return;
                }
                problems.add(url + " lists no client URLs yet");
            } catch (IOException | IllegalArgumentException | StatusRuntimeException e) {
                problems.add(url + ": " + CauseChain.describe(e));
            }
        }
        String problem = String.join("; ", problems);
        if (!problem.equals(lastProblem)) {
            LOG.warn("cannot fetch the member list: {}", problem);
            lastProblem = problem;
        }
    }

    /**
     * Returns the advertised client URLs, with https in place of http where a member refuses
     * plaintext. Members that advertise an https URL are called there, and need no probe.
     */
    private List<String> callable(Set<String> advertised) throws InterruptedException {
        if (!ClientUrls.usesClientCertificates(settings.tls())
                || advertised.stream().anyMatch(ClientUrls::isRemoteHttps)) {
            return List.copyOf(advertised);
        }
        List<String> urls = new ArrayList<>();
        for (String url : advertised) {
            Optional<String> secure = ClientUrls.withTls(url);
            urls.add(secure.isPresent() && refusesPlaintext(url) ? secure.get() : url);
        }
        return urls;
    }

    private boolean refusesPlaintext(String url) throws InterruptedException {
        try {
            return ClientUrls.isPlaintextRefusal(get(url + "/version"));
        } catch (IOException | IllegalArgumentException unreachable) {
            return false;
        }
    }

    private void update(Urls urls) throws InterruptedException {
        lastProblem = "";
        clientUrls = callable(urls.clients());
        List<URI> usable = new ArrayList<>();
        for (String url : clientUrls) {
            try {
                MemberUrl.of(url);
                usable.add(URI.create(url));
            } catch (IllegalArgumentException e) {
                LOG.warn("ignoring invalid client URL {} advertised by a member", url);
            }
        }
        if (endpoints.update(usable)) {
            LOG.info("the members' client URLs are {}", clientUrls);
        }
        List<String> peers = urls.peers().stream().sorted().toList();
        if (!peers.isEmpty() && !peers.equals(peerUrls)) {
            peerUrls = peers;
            try {
                file.write(peers);
            } catch (IOException e) {
                LOG.error("cannot save the members' peer URLs to {}: {}", file, e.toString());
            }
        }
    }

    private HttpResponse<byte[]> get(String url) throws IOException, InterruptedException {
        CompletableFuture<HttpResponse<byte[]>> exchange =
                members.send(
                        url, HttpRequest.newBuilder(), HttpResponse.BodyHandlers.ofByteArray());
        try {
            return exchange.get(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new IOException(CauseChain.describe(e.getCause()), e);
        } catch (TimeoutException e) {
            exchange.cancel(true);
            throw new IOException("timed out", e);
        }
    }

    private Urls fetchFromPeerUrl(String url) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = get(url + "/members");
        if (response.statusCode() != 200) {
            throw new IOException("HTTP status " + response.statusCode());
        }
        return parse(response.body());
    }

    private static Urls parse(byte[] members) throws IOException {
        Urls urls = new Urls(new LinkedHashSet<>(), new LinkedHashSet<>());
        try (JsonParser json = FACTORY.createParser(members)) {
            String field = "";
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.FIELD_NAME) {
                    field = json.currentName();
                } else if (token == JsonToken.VALUE_STRING && field.equals("peerURLs")) {
                    urls.peers().add(json.getText());
                } else if (token == JsonToken.VALUE_STRING && field.equals("clientURLs")) {
                    urls.clients().add(json.getText());
                }
            }
        }
        return urls;
    }

    private Urls fetchFromClientUrl(String url) {
        MemberUrl member = MemberUrl.of(url);
        NettyChannelBuilder builder = Outbound.grpc(member);
        Optional<TlsFiles> tls = settings.tls();
        ManagedChannel channel =
                member.isSecure()
                        ? builder.sslContext(TlsContexts.grpc(tls)).build()
                        : builder.usePlaintext().build();
        try {
            return members(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    private static Urls members(Channel channel) {
        Urls urls = new Urls(new LinkedHashSet<>(), new LinkedHashSet<>());
        for (Member member :
                ClusterGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(REQUEST_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .memberList(MemberListRequest.getDefaultInstance())
                        .getMembersList()) {
            urls.peers().addAll(member.getPeerURLsList());
            urls.clients().addAll(member.getClientURLsList());
        }
        return urls;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
