package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pdtoolkit.config.ConfigKey.Group;

/** Rows of {@link ConfigSchema} that make TLS stricter than its files do. Names are etcd's. */
final class TlsKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();

    static final ConfigKey<List<String>> CERT_ALLOWED_CN =
            key("cert-allowed-cn", ConfigType.words("NAME"), Group.SECURITY)
                    .inFile("security.cert-allowed-cn")
                    .doc(
                            "Common names, one of which the certificates of the other members must"
                                    + " have. With more than one name, those of clients too, as in"
                                    + " PD. peer-cert-allowed-cn and client-cert-allowed-cn take"
                                    + " precedence.")
                    .into(LIST::add);

    static final ConfigKey<List<String>> PEER_CERT_ALLOWED_CN =
            key("peer-cert-allowed-cn", ConfigType.words("NAME"), Group.SECURITY)
                    .doc(
                            "Common names, one of which the certificates of the other members must"
                                    + " have.")
                    .into(LIST::add);

    static final ConfigKey<List<String>> PEER_CERT_ALLOWED_HOSTNAME =
            key("peer-cert-allowed-hostname", ConfigType.words("HOST"), Group.SECURITY)
                    .doc(
                            "Names or addresses, for one of which the certificates of the other"
                                    + " members must be issued.")
                    .into(LIST::add);

    static final ConfigKey<List<String>> CLIENT_CERT_ALLOWED_CN =
            key("client-cert-allowed-cn", ConfigType.words("NAME"), Group.SECURITY)
                    .doc("Common names, one of which a client's certificate must have.")
                    .into(LIST::add);

    static final ConfigKey<List<String>> CLIENT_CERT_ALLOWED_HOSTNAME =
            key("client-cert-allowed-hostname", ConfigType.words("HOST"), Group.SECURITY)
                    .doc(
                            "Names or addresses, for one of which a client's certificate must be"
                                    + " issued.")
                    .into(LIST::add);

    static final ConfigKey<Path> CLIENT_CRL_FILE =
            key("client-crl-file", ConfigType.path("FILE"), Group.SECURITY)
                    .doc(
                            "Revocation list, PEM or DER: clients with one of its certificates are"
                                    + " refused. A renewed list needs no restart.")
                    .into(LIST::add);

    static final ConfigKey<Path> PEER_CRL_FILE =
            key("peer-crl-file", ConfigType.path("FILE"), Group.SECURITY)
                    .doc("The same for the other members.")
                    .into(LIST::add);

    static final ConfigKey<String> TLS_MIN_VERSION =
            key("tls-min-version", ConfigType.tlsVersion(), Group.SECURITY)
                    .defaults("TLS1.2")
                    .doc("Oldest version of TLS to speak with clients and members.")
                    .into(LIST::add);

    static final ConfigKey<String> TLS_MAX_VERSION =
            key("tls-max-version", ConfigType.tlsVersion(), Group.SECURITY)
                    .derived("<newest>")
                    .doc("Newest version of TLS to speak with clients and members.")
                    .into(LIST::add);

    static final ConfigKey<List<String>> CIPHER_SUITES =
            key("cipher-suites", ConfigType.cipherSuites(), Group.SECURITY)
                    .derived("<JVM's>")
                    .doc(
                            "Cipher suites to use with TLS 1.2, by their registered names; those of"
                                    + " TLS 1.3 cannot be chosen.")
                    .into(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private TlsKeys() {}
}
