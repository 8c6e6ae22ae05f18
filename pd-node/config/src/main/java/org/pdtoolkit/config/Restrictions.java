package org.pdtoolkit.config;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The options that restrict who may use a node. To ignore one would let strangers in, so a name
 * that is evidently meant as one is an error, whereas other unknown names cause a warning.
 */
final class Restrictions {
    /** The restrictions on clients that need their certificates. */
    static final List<ConfigKey<?>> ON_CLIENTS =
            List.of(
                    ConfigSchema.CLIENT_CERT_AUTH,
                    TlsKeys.CLIENT_CERT_ALLOWED_CN,
                    TlsKeys.CLIENT_CERT_ALLOWED_HOSTNAME,
                    TlsKeys.CLIENT_CRL_FILE);

    /** The restrictions on peers that need their certificates. */
    static final List<ConfigKey<?>> ON_PEERS =
            List.of(
                    ConfigSchema.PEER_CLIENT_CERT_AUTH,
                    TlsKeys.CERT_ALLOWED_CN,
                    TlsKeys.PEER_CERT_ALLOWED_CN,
                    TlsKeys.PEER_CERT_ALLOWED_HOSTNAME,
                    TlsKeys.PEER_CRL_FILE);

    static final List<ConfigKey<?>> ALL =
            Stream.of(
                            List.of(
                                    ConfigSchema.CACERT,
                                    ConfigSchema.PEER_CACERT,
                                    ConfigSchema.HOST_WHITELIST),
                            ON_CLIENTS,
                            ON_PEERS,
                            RoleKeys.ROWS)
                    .<ConfigKey<?>>flatMap(List::stream)
                    .toList();

    /** Matches the security sections, and the words for a restriction in any section. */
    private static final Pattern WORDS =
            Pattern.compile(
                    "^((client|peer)-transport-)?security-"
                            + "|\\b(ca|ca(cert|file|path)s?|crl|allowed-(cn|hostname)|verify-cn"
                            + "|(root|trusted|client)-?cas?|cert-auth|host-whitelist"
                            + "|roles?-(admin|operator|reader|store|member|proxy)s?)\\b");

    /** Matches the keys of the tables in which the user chooses the names. */
    private static final Pattern USER_DEFINED =
            Pattern.compile("(keyspace\\.meta-service-groups|label-property)\\.");

    private static final Pattern CAMEL_CASE_BOUNDARY =
            Pattern.compile("(?<=[a-z])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z]{2})");

    private Restrictions() {}

    /** Returns whether a file key, in whatever table, has the exact name of a restriction. */
    static boolean isNamedBy(String key) {
        return ALL.stream()
                .flatMap(option ->
                        Stream.concat(option.fileKeys().stream(), option.aliases().stream()))
                .anyMatch(name -> key.endsWith("." + name.replaceFirst("^security\\.", "")));
    }

    /** Returns whether an unknown file key, or a variable without its prefix, asks for one. */
    static boolean isMeantBy(String unknown) {
        return isNamedBy(unknown)
                || (!USER_DEFINED.matcher(unknown).lookingAt()
                        && (resembles(unknown)
                                || resembles(
                                        CAMEL_CASE_BOUNDARY.matcher(unknown).replaceAll("-"))));
    }

    private static boolean resembles(String unknown) {
        String name = normalized(unknown);
        List<String> known =
                ALL.stream()
                        .flatMap(option -> option.fileKeys().stream())
                        .map(Restrictions::normalized)
                        .toList();
        return WORDS.matcher(name).find() || !Suggestion.of(name, known).isEmpty();
    }

    private static String normalized(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._]", "-");
    }
}
