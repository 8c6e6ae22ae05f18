package org.pdtoolkit.config;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pdtoolkit.net.auth.JwtTokens;
import org.pdtoolkit.net.tls.CipherSuites;
import org.pdtoolkit.net.tls.TlsContexts;
import org.pdtoolkit.net.tls.TlsFiles;
import org.pdtoolkit.storage.support.FileAccess;
import org.pdtoolkit.units.TlsFileException;

/** Validates certificates, keys and token options by loading the files as a real start would. */
final class SecurityValidator {
    private static final List<ConfigKey<Path>> FILES =
            List.of(
                    ConfigSchema.CACERT,
                    ConfigSchema.CERT,
                    ConfigSchema.KEY,
                    ConfigSchema.PEER_CACERT,
                    ConfigSchema.PEER_CERT,
                    ConfigSchema.PEER_KEY);

    private final NodeConfig config;
    private final Set<ConfigKey<?>> given;
    private final Set<ConfigKey<?>> broken;

    /**
     * The destination for TLS problems: the caller's error list if a listener uses TLS, or its
     * warning list otherwise.
     */
    private final List<String> problems;

    /** The list for problems that are errors whether or not TLS is used. */
    private final List<String> errors;

    private final List<String> warnings;

    /**
     * Creates a validator that appends to the given lists; see {@link ConfigValidator} for the
     * other parameters. Without a TLS listener, invalid TLS files cause only warnings, because they
     * have no effect and etcd also starts in that case.
     */
    SecurityValidator(
            NodeConfig config,
            Set<ConfigKey<?>> given,
            Set<ConfigKey<?>> broken,
            List<String> problems,
            List<String> warnings) {
        this.config = config;
        this.given = given;
        this.broken = broken;
        this.problems = usesTls(config) ? problems : warnings;
        this.errors = problems;
        this.warnings = warnings;
    }

    /** Returns whether any listen URL uses https. */
    static boolean usesTls(NodeConfig config) {
        return Stream.of(
                        ConfigSchema.CLIENT_URLS,
                        ConfigSchema.CLIENT_HTTP_URLS,
                        EtcdKeys.METRICS_URLS,
                        ConfigSchema.PEER_URLS)
                .flatMap(option -> config.find(option).stream().flatMap(List::stream))
                .anyMatch(url -> url.getScheme().equals("https"));
    }

    void check() {
        if (allParsed(ConfigSchema.AUTH_TOKEN)) {
            auth();
        }
        discovery();
        if (FILES.stream().allMatch(this::allParsed)
                && TlsKeys.ROWS.stream().allMatch(this::allParsed)) {
            if (usesTls(config)) {
                checkTlsRestrictions();
            } else {
                Stream.of(TlsKeys.TLS_MIN_VERSION, TlsKeys.TLS_MAX_VERSION, TlsKeys.CIPHER_SUITES)
                        .filter(given::contains)
                        .forEach(this::warnWithoutTls);
            }
            ports();
            if (broken.isEmpty() && errors.isEmpty()) {
                CertificateValidator.check(config, errors, warnings);
            }
        }
    }

    private boolean allParsed(ConfigKey<?>... rows) {
        return Stream.of(rows).noneMatch(broken::contains);
    }

    private void auth() {
        try {
            AuthToken token = AuthToken.parse(config.find(ConfigSchema.AUTH_TOKEN).orElseThrow());
            if (token.signed()) {
                JwtTokens.open(
                        token.signMethod(),
                        token.publicKey(),
                        token.privateKey(),
                        Duration.ofMillis(token.ttlMillis()));
            }
        } catch (ConfigValueException | IllegalArgumentException e) {
            errors.add(FileAccess.explain(e).map("auth-token: "::concat).orElse(e.getMessage()));
        }
    }

    private void discovery() {
        List<String> findings =
                given.contains(ConfigSchema.DISCOVERY_ENDPOINTS) ? errors : warnings;
        requireBothOrNeither(ConfigSchema.DISCOVERY_CERT, ConfigSchema.DISCOVERY_KEY, findings);
        checkReadable(ConfigSchema.DISCOVERY_CACERT, findings);
        checkReadable(ConfigSchema.DISCOVERY_CERT, findings);
        checkReadable(ConfigSchema.DISCOVERY_KEY, findings);
        Optional<Path> cert = config.find(ConfigSchema.DISCOVERY_CERT).filter(this::isReadable);
        Optional<Path> key = config.find(ConfigSchema.DISCOVERY_KEY).filter(this::isReadable);
        if (cert.isPresent() && key.isPresent()) {
            checkLoadable(
                    new TlsFiles(
                            cert.get(),
                            key.get(),
                            config.find(ConfigSchema.DISCOVERY_CACERT).filter(this::isReadable)),
                    findings);
        }
        config.find(ConfigSchema.DISCOVERY_KEY).ifPresent(this::warnIfPublic);
    }

    private void requireBothOrNeither(ConfigKey<?> one, ConfigKey<?> other, List<String> findings) {
        if (given.contains(one) != given.contains(other)) {
            boolean first = given.contains(one);
            findings.add(
                    String.format(
                            "%s is set without %s: set both or neither",
                            first ? one : other, first ? other : one));
        }
    }

    /**
     * Validates the allowed names, TLS versions, cipher suites and revocation lists. Messages match
     * etcd's where an equivalent exists.
     */
    private void checkTlsRestrictions() {
        exclusive(TlsKeys.CLIENT_CERT_ALLOWED_CN, TlsKeys.CLIENT_CERT_ALLOWED_HOSTNAME);
        exclusive(TlsKeys.PEER_CERT_ALLOWED_CN, TlsKeys.PEER_CERT_ALLOWED_HOSTNAME);
        exclusive(TlsKeys.CERT_ALLOWED_CN, TlsKeys.PEER_CERT_ALLOWED_HOSTNAME);
        List<String> protocols = TlsSettings.protocols(config);
        if (protocols.isEmpty()) {
            problems.add(
                    String.format(
                            "min version (%s) is greater than max version (%s)",
                            config.find(TlsKeys.TLS_MIN_VERSION).orElseThrow(),
                            config.find(TlsKeys.TLS_MAX_VERSION).orElseThrow()));
        }
        List<String> suites = config.find(TlsKeys.CIPHER_SUITES).orElse(List.of());
        if (!suites.isEmpty()) {
            List<String> usable = CipherSuites.usable(suites);
            if (config.find(TlsKeys.TLS_MIN_VERSION).orElseThrow().equals("TLS1.3")) {
                problems.add("cipher suites cannot be configured when only TLS1.3 is enabled");
            } else if (usable.isEmpty()) {
                problems.add("cipher-suites: this JVM supports none of " + suites);
            } else if (usable.size() < suites.size()) {
                warnings.add(
                        "cipher-suites: some of the configured suites "
                                + suites
                                + " are not supported with TLS 1.2; using only "
                                + usable
                                + " from that list");
            }
        }
        checkReadable(TlsKeys.CLIENT_CRL_FILE, problems);
        checkReadable(TlsKeys.PEER_CRL_FILE, problems);
    }

    private void exclusive(ConfigKey<List<String>> names, ConfigKey<List<String>> hosts) {
        if (given.contains(names) && given.contains(hosts)) {
            problems.add(names + " and " + hosts + " are mutually exclusive");
        }
    }

    private void warnWithoutTls(ConfigKey<?> option) {
        if (!config.find(option).map(Object::toString).orElse("").equals(option.defaultText())) {
            warnings.add("--" + option + " has no effect without TLS: no listen URL uses https");
        }
    }

    private void ports() {
        requireBothOrNeither(ConfigSchema.CERT, ConfigSchema.KEY, problems);
        requireBothOrNeither(ConfigSchema.PEER_CERT, ConfigSchema.PEER_KEY, problems);
        FILES.forEach(option -> checkReadable(option, problems));
        config.find(ConfigSchema.KEY).ifPresent(this::warnIfPublic);
        config.find(ConfigSchema.PEER_KEY).ifPresent(this::warnIfPublic);
        boolean usable =
                Stream.concat(
                                FILES.stream(),
                                Stream.of(TlsKeys.CLIENT_CRL_FILE, TlsKeys.PEER_CRL_FILE))
                        .allMatch(
                                option -> config.find(option).stream().allMatch(this::isReadable));
        port(ConfigSchema.CLIENT_URLS, TlsSettings.clientPort(config), usable);
        port(ConfigSchema.CLIENT_HTTP_URLS, TlsSettings.clientPort(config), usable);
        port(EtcdKeys.METRICS_URLS, TlsSettings.clientPort(config), usable);
        port(ConfigSchema.PEER_URLS, TlsSettings.peers(config), usable);
    }

    /**
     * Checks that a listener with https URLs has a certificate and key, and that the files are
     * valid.
     */
    private void port(ConfigKey<List<URI>> option, Optional<TlsFiles> files, boolean readable) {
        if (broken.contains(option)) {
            return;
        }
        List<URI> urls = config.find(option).orElse(List.of());
        boolean speaksTls = urls.stream().anyMatch(url -> url.getScheme().equals("https"));
        String plaintext =
                speaksTls
                                && !option.equals(ConfigSchema.PEER_URLS)
                                && !TlsSettings.allowsRemotePlaintext(config)
                        ? " needs TLS and a client certificate except from loopback;"
                                + " see --allow-plaintext-clients"
                        : " is served without TLS although cert is set";
        for (URI url : urls) {
            boolean https = url.getScheme().equals("https");
            if (https && files.isEmpty()) {
                problems.add(option + ": " + url + " requires cert and key");
            } else if (!https && files.isPresent() && !option.equals(EtcdKeys.METRICS_URLS)) {
                warnings.add(option + ": " + url + plaintext);
            }
        }
        if (files.isPresent() && readable) {
            checkLoadable(files.get(), speaksTls ? problems : warnings);
        }
    }

    private void checkLoadable(TlsFiles files, List<String> findings) {
        try {
            TlsContexts.check(files);
        } catch (TlsFileException e) {
            if (!findings.contains(e.getMessage())) {
                findings.add(e.getMessage());
            }
        }
    }

    private void checkReadable(ConfigKey<Path> option, List<String> findings) {
        config.find(option)
                .filter(file -> !isReadable(file))
                .ifPresent(
                        file -> findings.add(option + ": cannot read file " + whyUnreadable(file)));
    }

    private static String whyUnreadable(Path file) {
        try {
            FileAccess.requireReadable(file);
            return file + (Files.isDirectory(file) ? ": it is a directory" : ": it does not exist");
        } catch (IOException e) {
            return e.getMessage();
        }
    }

    private boolean isReadable(Path file) {
        return Files.isReadable(file) && !Files.isDirectory(file);
    }

    private void warnIfPublic(Path keyFile) {
        try {
            if (Files.getPosixFilePermissions(keyFile).contains(PosixFilePermission.OTHERS_READ)) {
                warnings.add(
                        "key: "
                                + keyFile
                                + " is readable by every user of this machine; restrict its"
                                + " permissions");
            }
        } catch (IOException | UnsupportedOperationException e) {
            // Skip the permission check: a missing file is reported elsewhere, and some file
            // systems have no POSIX permissions.
            return;
        }
    }
}
