package org.pdtoolkit.config;

import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pdtoolkit.net.tls.CommonName;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.units.PemFile;
import org.pdtoolkit.units.TlsFileException;

/** Finds role grants that would lock callers out, have no effect, or can be bypassed. */
final class RoleValidator {
    private static final List<ConfigKey<List<String>>> LIMITED =
            List.of(RoleKeys.READER, RoleKeys.OPERATOR, RoleKeys.STORE);

    private final NodeConfig config;
    private final List<String> problems;
    private final List<String> warnings;

    /** Creates a validator that appends to the given lists. The URL options must be valid. */
    RoleValidator(NodeConfig config, List<String> problems, List<String> warnings) {
        this.config = config;
        this.problems = problems;
        this.warnings = warnings;
    }

    void check() {
        if (RoleKeys.grants(config).isEmpty()) {
            if (RoleKeys.ROWS.stream().anyMatch(option -> config.find(option).isPresent())) {
                warnings.add("roles are off, because every role is empty");
            }
        } else if (!config.find(ProxyKeys.PROXY).orElse("off").equals("off")) {
            problems.add("roles have no effect on a proxy: grant them on the members");
        } else if (config.find(ConfigSchema.ETCD_ONLY).orElse(false)) {
            problems.add("roles have no effect with etcd-only: use 'etcdctl auth enable' instead");
        } else {
            checkAdmin();
            if (secure(config.clientUrls()) && config.security().caCert().isPresent()) {
                checkMembers();
            } else {
                checkWithoutCertificates();
            }
            checkPeerPort();
        }
    }

    private void checkAdmin() {
        List<String> admins = grantees(RoleKeys.ADMIN);
        if (admins.isEmpty()) {
            problems.add(
                    "role-admin is empty, so no caller could add a member or take a snapshot:"
                            + " grant it to at least one cert:NAME or user:NAME");
        } else if (admins.contains(RoleKeys.ANYONE)) {
            warnings.add("role-admin includes anyone, so roles restrict no caller");
        } else if (admins.stream().allMatch(grantee -> grantee.startsWith(RoleKeys.USER))) {
            warnings.add(
                    "role-admin names only etcd users: create one of them before you turn roles"
                            + " on, because only an admin can create users");
        }
    }

    private void checkMembers() {
        Optional<String> own = config.security().cert().flatMap(CommonName::ofFile);
        if (own.isEmpty()) {
            problems.add("roles need a common name in this member's cert, to grant role-member");
        } else if (!grantees(RoleKeys.MEMBER).contains(RoleKeys.CERTIFICATE + own.get())) {
            problems.add(
                    "role-member does not include this member's certificate, so members could not"
                            + " forward requests: list cert:"
                            + own.get()
                            + " and the certificates of all other members");
        }
        for (ConfigKey<List<String>> trusted : List.of(RoleKeys.MEMBER, RoleKeys.PROXY)) {
            for (ConfigKey<List<String>> limited : LIMITED) {
                for (String grantee : grantees(trusted)) {
                    if (grantees(limited).contains(grantee)) {
                        problems.add(
                                ("%s is in both %s and %s, so it could act as an admin: give"
                                                + " members and proxies certificates of their own")
                                        .formatted(grantee, trusted, limited));
                    }
                }
            }
        }
        List<String> allowed =
                TlsSettings.clientPort(config)
                        .map(files -> List.copyOf(files.rules().names()))
                        .orElse(List.of());
        certificates(RoleKeys.ROWS)
                .filter(name -> !allowed.isEmpty() && !allowed.contains(name))
                .forEach(name ->
                        warnings.add(
                                "cert:"
                                        + name
                                        + " has a role but cannot connect: add it to the"
                                        + " allowed common names of clients"));
        if (grantees(RoleKeys.STORE).isEmpty()) {
            warnings.add("role-store is empty, so TiKV and TiDB will be denied");
        }
    }

    private void checkWithoutCertificates() {
        certificates(RoleKeys.ROWS)
                .findFirst()
                .ifPresent(name ->
                        problems.add(
                                "cert:"
                                        + name
                                        + " has a role, but clients present no"
                                        + " certificates: use https client-urls and set"
                                        + " cacert"));
        if (!grantees(RoleKeys.STORE).contains(RoleKeys.ANYONE)
                && !grantees(RoleKeys.ADMIN).contains(RoleKeys.ANYONE)) {
            warnings.add(
                    "without client certificates, TiKV, TiDB and other members have no identity"
                            + " and will be denied: set cacert, or add anyone to role-store");
        }
        if (!secure(config.clientUrls())) {
            warnings.add("roles are on without TLS, so passwords are sent in clear text");
        }
    }

    /** The peer port has no roles, and a caller that it accepts can act as a Raft member. */
    private void checkPeerPort() {
        Optional<TlsFiles> peers =
                TlsSettings.peers(config)
                        .filter(files -> secure(config.peerUrls()))
                        .filter(files -> files.authority().isPresent());
        if (peers.isEmpty()) {
            warnings.add(
                    "roles can be bypassed through the peer port, which requires no certificate:"
                            + " use https peer-urls and set cacert");
            return;
        }
        if (!sharesCa(peers.get())) {
            return;
        }
        List<String> ofRoles = TlsSettings.peerNamesOfRoles(config);
        List<String> allowed = ofRoles.isEmpty() ? TlsSettings.peerNames(config) : ofRoles;
        if (allowed.isEmpty()
                && peers.get().rules().hosts().isEmpty()
                && !grantees(RoleKeys.MEMBER).isEmpty()) {
            problems.add(
                    "the peer port would accept the certificates of clients, because"
                            + " role-member does not include this member's peer"
                            + " certificate: add the members' peer certificates to it, or"
                            + " set peer-cert-allowed-cn");
        }
        certificates(LIMITED)
                .filter(allowed::contains)
                .forEach(name ->
                        problems.add(
                                "cert:"
                                        + name
                                        + " could bypass its role through the peer"
                                        + " port: set peer-cert-allowed-cn to the"
                                        + " members' names only"));
    }

    private boolean sharesCa(TlsFiles peers) {
        try {
            return config.security().caCert().isPresent()
                    && !Collections.disjoint(
                            PemFile.read(config.security().caCert().get()).certificates(),
                            PemFile.read(peers.authority().orElseThrow()).certificates());
        } catch (TlsFileException e) {
            // SecurityValidator reports files that cannot be loaded.
            return false;
        }
    }

    private Stream<String> certificates(List<ConfigKey<List<String>>> options) {
        return RoleKeys.certificates(config, options);
    }

    private List<String> grantees(ConfigKey<List<String>> option) {
        return config.find(option).orElse(List.of());
    }

    private static boolean secure(List<URI> urls) {
        return urls.stream().anyMatch(url -> url.getScheme().equals("https"));
    }
}
