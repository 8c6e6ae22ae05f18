package org.pdtoolkit.ctl.client;

import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.MemberApi;

/**
 * The client URL of one PD member.
 *
 * @param base scheme, host, port and optional path prefix, without a trailing slash
 * @param schemeGiven whether the user wrote {@code http://} or {@code https://}; ignored by {@link
 *     #equals}
 */
public record Endpoint(String base, boolean schemeGiven) {
    private static final String EXPECTED =
            "expected a comma-separated list of host:port, http://host:port,"
                    + " https://host:port or pd://host:port";

    /**
     * Parses the comma-separated addresses of {@code -u}. An address without a scheme, or with
     * pd-ctl's scheme {@code pd://} or {@code tikv://}, uses http unless {@link #withTls} is
     * called.
     *
     * @throws CtlException with {@link ExitCode#USAGE} if an address is invalid
     */
    public static List<Endpoint> parseList(String text) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            endpoints.add(parse(part.trim()));
        }
        return endpoints;
    }

    private static Endpoint parse(String text) {
        int mark = text.indexOf("://");
        String scheme = mark < 0 ? "http" : text.substring(0, mark);
        String rest = mark < 0 ? text : text.substring(mark + 3);
        if (mark < 0 && rest.startsWith("//")) {
            rest = rest.substring(2);
        }
        boolean given = mark >= 0 && scheme.startsWith("http");
        if (scheme.equals("pd") || scheme.equals("tikv")) {
            scheme = "http";
        }
        if (!scheme.equals("http") && !scheme.equals("https")) {
            throw bad(text, "unsupported scheme " + scheme);
        }
        while (rest.endsWith("/")) {
            rest = rest.substring(0, rest.length() - 1);
        }
        int slash = rest.indexOf('/');
        checkAuthority(text, slash < 0 ? rest : rest.substring(0, slash));
        for (int i = 0; i < rest.length(); i++) {
            char c = rest.charAt(i);
            if (c <= ' ' || c >= 0x7f || "%?#@\\\"<>".indexOf(c) >= 0) {
                throw bad(text, "invalid character '" + c + "'");
            }
        }
        return new Endpoint(scheme + "://" + rest, given);
    }

    private static void checkAuthority(String text, String authority) {
        int bracket = authority.lastIndexOf(']');
        int colon = authority.indexOf(':', Math.max(bracket, 0));
        String host = colon < 0 ? authority : authority.substring(0, colon);
        if (host.isEmpty()) {
            throw bad(text, text.isEmpty() ? "the address is empty" : "the host is missing");
        }
        if (colon < 0) {
            return;
        }
        try {
            int port = Integer.parseInt(authority.substring(colon + 1));
            if (port >= 1 && port <= 65535) {
                return;
            }
        } catch (NumberFormatException e) {
            // Fall through to the usage error below, which quotes the user's input.
        }
        throw bad(text, "the port must be a number from 1 to 65535");
    }

    private static CtlException bad(String text, String why) {
        return CtlException.usage(
                "'" + text + "' is not a valid PD address: " + why + "; " + EXPECTED,
                "for example: pdctl -u http://127.0.0.1:2379 member");
    }

    /** Returns this endpoint with https or http, unless the user chose the scheme. */
    Endpoint withTls(boolean tls) {
        if (schemeGiven || tls == secure()) {
            return this;
        }
        return new Endpoint((tls ? "https" : "http") + base.substring(base.indexOf(':')), false);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Endpoint endpoint && base.equals(endpoint.base);
    }

    @Override
    public int hashCode() {
        return base.hashCode();
    }

    boolean secure() {
        return base.startsWith("https:");
    }

    /** Returns the host and port as written in the URL. */
    public String authority() {
        int from = base.indexOf("://") + 3;
        int slash = base.indexOf('/', from);
        return slash < 0 ? base.substring(from) : base.substring(from, slash);
    }

    /** Returns the path prefix for all requests, which is usually empty. */
    String prefix() {
        return base.substring(base.indexOf("://") + 3 + authority().length());
    }

    /** Returns the host, without the brackets of an IPv6 address. */
    public String host() {
        String authority = authority();
        int bracket = authority.lastIndexOf(']');
        int colon = authority.indexOf(':', Math.max(bracket, 0));
        String host = colon < 0 ? authority : authority.substring(0, colon);
        return bracket < 0 ? host : host.substring(1, bracket);
    }

    public int port() {
        String authority = authority();
        int colon = authority.indexOf(':', Math.max(authority.lastIndexOf(']'), 0));
        if (colon < 0) {
            return secure() ? 443 : 80;
        }
        return Integer.parseInt(authority.substring(colon + 1));
    }

    @Override
    public String toString() {
        return base;
    }

    /**
     * Returns a member's client URLs.
     *
     * @throws CtlException with {@link ExitCode#CANNOT_CONNECT} if there are none, as in the first
     *     moments of a new member
     */
    public static List<Endpoint> of(MemberApi.Member member) {
        if (member.clientUrls().isEmpty()) {
            throw CtlException.cannotConnect(
                    (member.name().isEmpty() ? "member " + member.id() : member.name())
                            + " has not published its client URLs yet",
                    "wait for its start with 'pdctl wait ready'");
        }
        return parseList(String.join(",", member.clientUrls()));
    }
}
