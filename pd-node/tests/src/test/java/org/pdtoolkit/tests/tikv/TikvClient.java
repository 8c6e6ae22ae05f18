package org.pdtoolkit.tests.tikv;

import java.util.HexFormat;
import java.util.List;
import org.tikv.common.PDClient;
import org.tikv.common.TiConfiguration;
import org.tikv.common.TiSession;
import org.tikv.common.util.BackOffer;
import org.tikv.common.util.ConcreteBackOffer;
import org.tikv.common.util.Pair;
import org.tikv.kvproto.Metapb;
import org.tikv.shade.com.google.protobuf.ByteString;

/**
 * Wraps the PD calls of TiKV's Java client. JUnit also inspects test classes in JVMs that lack the
 * client, so the client's types must not appear outside this class.
 *
 * <p>Thread-safe.
 */
final class TikvClient implements AutoCloseable {
    private static final int PATIENCE_MILLIS = 30_000;

    private final TiSession session;
    private final PDClient pd;

    /** A region and its leader's store. Keys are in hex, which preserves their order. */
    record RegionLocation(long regionId, String startKey, String endKey, long leaderStore) {
        boolean contains(String key) {
            return key.compareTo(startKey) >= 0 && (endKey.isEmpty() || key.compareTo(endKey) < 0);
        }
    }

    TikvClient(List<String> urls) {
        String addresses = String.join(",", urls).replace("http://", "");
        TiConfiguration settings = TiConfiguration.createRawDefault(addresses);
        settings.setWarmUpEnable(false);
        session = TiSession.create(settings);
        pd = session.getPDClient();
    }

    /** Returns a backoff that fails a call after 30 seconds, whatever happens to the cluster. */
    private static BackOffer backOffer() {
        return ConcreteBackOffer.newCustomBackOff(PATIENCE_MILLIS);
    }

    long timestamp() {
        return pd.getTimestamp(backOffer()).getVersion();
    }

    RegionLocation byKey(String key) {
        ByteString bytes = ByteString.copyFrom(HexFormat.of().parseHex(key));
        return found(pd.getRegionByKey(backOffer(), bytes));
    }

    RegionLocation byId(long id) {
        return found(pd.getRegionByID(backOffer(), id));
    }

    private static RegionLocation found(Pair<Metapb.Region, Metapb.Peer> region) {
        return new RegionLocation(
                region.first.getId(),
                HexFormat.of().formatHex(region.first.getStartKey().toByteArray()),
                HexFormat.of().formatHex(region.first.getEndKey().toByteArray()),
                region.second.getStoreId());
    }

    int regions(int limit) {
        return pd.scanRegions(backOffer(), ByteString.EMPTY, ByteString.EMPTY, limit).size();
    }

    List<Long> stores() {
        return pd.getAllStores(backOffer()).stream().map(Metapb.Store::getId).sorted().toList();
    }

    String storeAddress(long id) {
        return pd.getStore(backOffer(), id).getAddress();
    }

    /**
     * Sets a service GC safe point at {@code timestamp}, and returns the minimum service safe
     * point.
     */
    long updateServiceSafePoint(String service, long seconds, long timestamp) {
        return pd.updateServiceGCSafePoint(service, seconds, timestamp, backOffer());
    }

    @Override
    public void close() {
        try {
            session.close();
        } catch (Exception e) {
            throw new IllegalStateException("the client does not end", e);
        }
    }
}
