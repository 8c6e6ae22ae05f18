package org.pdtoolkit.cluster.resource;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.PrimitiveIterator;
import java.util.TreeMap;

/**
 * The token bucket of one group. The clients share the fill rate equally, and any unused share goes
 * to clients with higher demand.
 *
 * <p>Reads no clock: callers pass the time. Not thread-safe.
 *
 * <p>Source: {@code GroupTokenBucket} in PD's {@code
 * pkg/mcs/resourcemanager/server/token_buckets.go}.
 */
final class GroupTokens {
    private static final double INITIAL_TOKENS = 100_000;
    private static final double FILL_RATE_DEFAULT = 10_000;
    private static final long CLIENT_EXPIRY_MILLIS = 10 * 60 * 1_000;
    private static final double MILLIS_PER_SECOND = 1_000;

    private static final ServiceShares.Share NO_SHARE =
            new ServiceShares.Share(ServiceShares.OWN, ServiceShares.OWN);

    /** The clients that currently need tokens, by client id. */
    private final Map<Long, ClientTokens> clients = new TreeMap<>();

    private final Map<Long, Demand> demands = new TreeMap<>();
    private TokenLimit limit;

    /**
     * This group's share of the keyspace's service limit. The share's fill rate and burst override
     * those of {@link #limit}, except where the value is {@link ServiceShares#OWN}.
     */
    private ServiceShares.Share share = NO_SHARE;

    private double tokens;
    private long filledMillis;
    private boolean started;
    private boolean limitChanged;

    /**
     * Tokens taken from clients that exceeded their burst limit. They are added to the next refill.
     */
    private double surplus;

    /**
     * The persisted state of the bucket.
     *
     * @param started whether the bucket has served a request; the other components are valid only
     *     if true
     */
    record Saved(double tokens, long filledMillis, boolean started) {}

    GroupTokens(TokenLimit limit, double tokens) {
        this.limit = limit;
        this.tokens = tokens;
    }

    double tokens() {
        return tokens;
    }

    TokenLimit limit() {
        return limit;
    }

    Saved saved() {
        return new Saved(tokens, filledMillis, started);
    }

    void restore(Saved saved) {
        tokens = TokenAmounts.balance(saved.tokens());
        filledMillis = saved.filledMillis();
        started = saved.started();
    }

    /** Sets the group's rate limit, and cancels any token debt incurred under the old limit. */
    void limit(TokenLimit newLimit) {
        limit = newLimit;
        limitChanged = true;
    }

    /** Sets this group's share of the keyspace's service limit; null means unrestricted. */
    void share(ServiceShares.Share newShare) {
        share = newShare == null ? NO_SHARE : newShare;
    }

    ServiceShares.Share override() {
        return share;
    }

    boolean shared() {
        return share != NO_SHARE;
    }

    /** Returns the total demand of all clients, in tokens per second. */
    double demand() {
        return demands.values().stream().mapToDouble(Demand::tokensPerSecond).sum();
    }

    private TokenLimit current() {
        return share == NO_SHARE
                ? limit
                : new TokenLimit(
                        share.fillRate() < 0 ? limit.fillRate() : share.fillRate(),
                        share.burst() < 0 ? limit.burst() : share.burst());
    }

    void add(double more) {
        tokens = TokenAmounts.balance(tokens + more);
    }

    /**
     * Returns unused tokens to the bucket. Called when the keyspace's service limit reduces a grant
     * that this group has already made.
     */
    void giveBack(double granted) {
        if (current().burst() > 0) {
            surplus += granted;
        }
    }

    /**
     * Grants tokens to a client.
     *
     * @param wanted the number of tokens; 0 releases the client's share to the other clients
     * @param periodMillis the time until the client's next request
     */
    Grant request(long client, double wanted, long periodMillis, long nowMillis) {
        double fresh = fill(nowMillis);
        if (limitChanged && tokens <= 0) {
            limitChanged = false;
            fresh = 0;
            tokens = 0;
            clients.values().forEach(other -> other.tokens = 0);
        }
        ClientTokens asking = registerRequest(client, wanted, periodMillis, nowMillis);
        share(fresh);
        if (asking == null) {
            return stillLimited(new Grant(0, current().burst(), 0));
        }
        double before = asking.tokens;
        Grant grant = asking.take(wanted, periodMillis);
        add(asking.tokens - before);
        return stillLimited(grant);
    }

    /**
     * Raises a burst limit that is 0 only because a share is tiny. TiFlash takes 0 for no limit,
     * and then never requests tokens again.
     */
    private Grant stillLimited(Grant grant) {
        boolean limited = limit.burst() != TokenLimit.NONE || current().burst() > 0;
        return limited && grant.burst() == 0
                ? new Grant(grant.tokens(), 1, grant.trickleMillis())
                : grant;
    }

    /** Refills the bucket for the time since the last request, and returns the tokens added. */
    private double fill(long nowMillis) {
        if (!started) {
            start(nowMillis);
            return 0;
        }
        TokenLimit now = current();
        if (now.burst() <= 0) {
            return 0;
        }
        double fresh = 0;
        if (nowMillis > filledMillis) {
            double seconds = (nowMillis - filledMillis) / MILLIS_PER_SECOND;
            fresh = now.fillRate() * seconds + surplus;
            surplus = 0;
            tokens += fresh;
        }
        if (tokens > now.burst()) {
            fresh -= tokens - now.burst();
            tokens = now.burst();
        }
        filledMillis = nowMillis;
        return fresh;
    }

    private void start(long nowMillis) {
        if (limit.fillRate() == 0) {
            limit = new TokenLimit(FILL_RATE_DEFAULT, limit.burst());
        }
        if (limit.burst() > 0) {
            tokens = Math.max(tokens, INITIAL_TOKENS);
        }
        filledMillis = nowMillis;
        started = true;
    }

    int clientCount() {
        return demands.size();
    }

    /** Gives the shares of the clients that have gone to the others. */
    void releaseGoneClients(long nowMillis) {
        demands.forEach((id, demand) -> {
            if (demand.dropIfGone(nowMillis)) {
                clients.remove(id);
            }
        });
    }

    /** Releases unused shares, and removes clients that have been silent for ten minutes. */
    void expireClients(long nowMillis) {
        releaseGoneClients(nowMillis);
        long longAgo = nowMillis - CLIENT_EXPIRY_MILLIS;
        if (demands.values().removeIf(demand -> demand.lastRequestMillis() <= longAgo)) {
            clients.keySet().retainAll(demands.keySet());
        }
    }

    /**
     * Removes the longest-idle client other than {@code kept}. The removed client's token debt
     * stays with the group.
     */
    void evictClientOtherThan(long kept) {
        demands.entrySet().stream()
                .filter(client -> client.getKey() != kept)
                .min(Comparator.comparingLong(client -> client.getValue().lastRequestMillis()))
                .map(Map.Entry::getKey)
                .ifPresent(id -> {
                    demands.remove(id);
                    clients.remove(id);
                });
    }

    /**
     * Records a token request and returns the state of the requesting client, or null if the client
     * needs no tokens.
     */
    private ClientTokens registerRequest(
            long id, double wanted, long periodMillis, long nowMillis) {
        expireClients(nowMillis);
        demands.computeIfAbsent(id, unknown -> new Demand())
                .recordRequest(wanted, periodMillis, nowMillis);
        if (wanted == 0) {
            clients.remove(id);
            return null;
        }
        return clients.computeIfAbsent(id, unknown -> new ClientTokens());
    }

    private void share(double fresh) {
        if (clients.isEmpty()) {
            return;
        }
        TokenLimit now = current();
        if (!now.tracksBalance()) {
            double part = now.fillRate() / clients.size();
            clients.values().forEach(client -> client.limit(part, now.burst()));
            return;
        }
        TokenLimit plain = now.resolved();
        if (plain.fillRate() == 0) {
            tokens = 0;
            surplus = 0;
        }
        if (clients.size() == 1) {
            ClientTokens only = clients.values().iterator().next();
            only.tokens = tokens;
            only.limit(plain.fillRate(), plain.burst());
            return;
        }
        PrimitiveIterator.OfDouble rates = Arrays.stream(rates(plain.fillRate())).iterator();
        clients.values().forEach(client -> share(client, rates.nextDouble(), plain, fresh));
    }

    private void share(ClientTokens client, double rate, TokenLimit plain, double fresh) {
        double part = plain.fillRate() == 0 ? 0 : rate / plain.fillRate();
        double burst = plain.burst() * part;
        double more = fresh * part;
        if (burst > 0 && client.tokens > burst) {
            double over = client.tokens - burst;
            surplus += over;
            tokens -= over;
            more -= over;
        }
        client.tokens += more;
        client.limit(rate, (long) burst);
    }

    /** Divides the fill rate {@code whole} among the clients, in the order of their ids. */
    private double[] rates(double whole) {
        double even = whole / clients.size();
        double[] rates = new double[clients.size()];
        double[] wishes = new double[rates.length];
        double left = whole;
        double wished = 0;
        int at = 0;
        for (Long id : clients.keySet()) {
            Demand demand = demands.get(id);
            rates[at] = demand.known() ? Math.min(demand.tokensPerSecond(), even) : even;
            wishes[at] = Math.max(0, demand.tokensPerSecond() - rates[at]);
            wished += wishes[at];
            left -= rates[at++];
        }
        for (int i = 0; i < rates.length; i++) {
            rates[i] += Math.max(0, wished == 0 ? left / rates.length : left * wishes[i] / wished);
        }
        return rates;
    }
}
