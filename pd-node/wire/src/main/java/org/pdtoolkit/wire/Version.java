package org.pdtoolkit.wire;

/** The versions that the node reports to clients. */
public final class Version {
    /**
     * The default of {@code announced-version}, which the {@code version} and {@code status}
     * endpoints and the member records report. The leading numbers are the PD version whose API is
     * served, because clients parse the string as a semantic version to enable features.
     */
    public static final String PD_DEFAULT = "9.0.0-toolkit.1";

    /** The etcd version whose API is served. etcd clients enable features based on it. */
    public static final String ETCD_SERVER = "3.6.0";

    /** The cluster version: {@link #ETCD_SERVER} with the patch level set to 0. */
    public static final String ETCD_CLUSTER = "3.6.0";

    private Version() {}

    /**
     * Returns the body of etcd's {@code GET /version}, for both the client port and the peer port.
     */
    public static String etcdJson() {
        return "{\"etcdserver\":\"%1$s\",\"etcdcluster\":\"%2$s\",\"storage\":\"%2$s\"}"
                .formatted(ETCD_SERVER, ETCD_CLUSTER);
    }
}
