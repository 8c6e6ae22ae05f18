package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.config.ConfigKey.Group;

/** The options in {@link ConfigSchema} that restrict TLS connections. The names are etcd's. */
final class TlsKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();

    static final ConfigKey<List<String>> CERT_ALLOWED_CN =
            key("cert-allowed-cn", ConfigType.stringList("NAME"), Group.SECURITY)
                    .inFile("security.cert-allowed-cn")
                    .doc(
                            "Allowed common names for the certificates of other members."
                                    + " If more than one name is given, the list also applies to"
                                    + " clients, as in PD. peer-cert-allowed-cn and"
                                    + " client-cert-allowed-cn take precedence.")
                    .register(LIST::add);

    static final ConfigKey<List<String>> PEER_CERT_ALLOWED_CN =
            key("peer-cert-allowed-cn", ConfigType.stringList("NAME"), Group.SECURITY)
                    .doc(
                            "Allowed common names for the certificates of other members."
                                    + " With roles, the peer port defaults to the names in"
                                    + " role-member and role-proxy.")
                    .register(LIST::add);

    static final ConfigKey<List<String>> PEER_CERT_ALLOWED_HOSTNAME =
            key("peer-cert-allowed-hostname", ConfigType.stringList("HOST"), Group.SECURITY)
                    .doc(
                            "Allowed host names or IP addresses for other members. A"
                                    + " member's certificate must be valid for one of them.")
                    .register(LIST::add);

    static final ConfigKey<List<String>> CLIENT_CERT_ALLOWED_CN =
            key("client-cert-allowed-cn", ConfigType.stringList("NAME"), Group.SECURITY)
                    .doc("Allowed common names for client certificates.")
                    .register(LIST::add);

    static final ConfigKey<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME =
            key("client-cert-allowed-hostname", ConfigType.stringList("HOST"), Group.SECURITY)
                    .doc(
                            "Allowed host names or IP addresses for clients. A client's"
                                    + " certificate must be valid for one of them.")
                    .register(LIST::add);

    static final ConfigKey<Path> CLIENT_CRL_FILE =
            key("client-crl-file", ConfigType.path("FILE"), Group.SECURITY)
                    .doc(
                            "Certificate revocation list for clients, in PEM or DER"
                                    + " format. An updated list is reloaded without a restart.")
                    .register(LIST::add);

    static final ConfigKey<Path> PEER_CRL_FILE =
            key("peer-crl-file", ConfigType.path("FILE"), Group.SECURITY)
                    .doc("Certificate revocation list for other members; see client-crl-file.")
                    .register(LIST::add);

    static final ConfigKey<String> TLS_MIN_VERSION =
            key("tls-min-version", ConfigType.tlsVersion(), Group.SECURITY)
                    .defaults("TLS1.2")
                    .doc("Minimum TLS version for client and peer connections.")
                    .register(LIST::add);

    static final ConfigKey<String> TLS_MAX_VERSION =
            key("tls-max-version", ConfigType.tlsVersion(), Group.SECURITY)
                    .derived("<newest>")
                    .doc("Maximum TLS version for client and peer connections.")
                    .register(LIST::add);

    static final ConfigKey<List<String>> CIPHER_SUITES =
            key("cipher-suites", ConfigType.cipherSuites(), Group.SECURITY)
                    .derived("<JVM's>")
                    .doc(
                            "Cipher suites for TLS 1.2, by IANA name. TLS 1.3 cipher"
                                    + " suites are not configurable.")
                    .register(LIST::add);

    static final ConfigKey<Boolean> ALLOW_PLAINTEXT_CLIENTS =
            key("allow-plaintext-clients", ConfigType.bool(), Group.SECURITY)
                    .defaults("false")
                    .doc(
                            "Let other hosts use an http client URL without TLS, and so"
                                    + " without the certificate that cacert requires.")
                    .register(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private TlsKeys() {}
}
