package org.pdtoolkit.ctl.client;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP or SOCKS5 proxy.
 *
 * @param variable the environment variable that names the proxy
 * @param address the proxy's host and port; https if the connection to the proxy uses TLS
 * @param login the user and the password, or an empty list
 */
record ProxyServer(String variable, Endpoint address, boolean socks, List<String> login) {
    private static final int HEAD_BYTES_MAX = 64 << 10;

    // RFC 1928 and RFC 1929.
    private static final byte SOCKS = 5;
    private static final byte NO_LOGIN = 0;
    private static final byte PASSWORD = 2;
    private static final byte CONNECT = 1;
    private static final byte IPV4 = 1;
    private static final byte NAME = 3;
    private static final byte IPV6 = 4;

    /**
     * Parses {@code [SCHEME://][USER:PASSWORD@]HOST[:PORT]}.
     *
     * @throws CtlException if the URL is invalid; the message omits the URL, which may hold a
     *     password
     */
    static ProxyServer parse(String variable, String url) {
        Matcher parts =
                Pattern.compile("(?i)(?:(https?|socks5h?)://)?(?:([^/]*)@)?([^/@]+)/?")
                        .matcher(url.strip());
        try {
            if (parts.matches()) {
                String scheme =
                        parts.group(1) == null ? "http" : parts.group(1).toLowerCase(Locale.ROOT);
                boolean socks = scheme.startsWith("socks");
                String port = socks && !parts.group(3).matches(".*:\\d+") ? ":1080" : "";
                Endpoint address =
                        Endpoint.parseList(
                                        (socks ? "http" : scheme) + "://" + parts.group(3) + port)
                                .get(0);
                return new ProxyServer(variable, address, socks, login(parts.group(2)));
            }
        } catch (CtlException | IllegalArgumentException e) {
            // Reported below.
        }
        throw CtlException.usage(
                "invalid "
                        + variable
                        + ": expected an http, https or socks5 URL with a host and a port",
                "correct or unset " + variable + ", or list PD's hosts in NO_PROXY");
    }

    private static List<String> login(String userInfo) {
        if (userInfo == null) {
            return List.of();
        }
        String[] pair = userInfo.replace("+", "%2B").split(":", 2);
        return List.of(
                URLDecoder.decode(pair[0], StandardCharsets.UTF_8),
                URLDecoder.decode(pair.length == 2 ? pair[1] : "", StandardCharsets.UTF_8));
    }

    /** Returns the value of the Proxy-Authorization header, or an empty string. */
    String authorization() {
        byte[] pair = String.join(":", login).getBytes(StandardCharsets.UTF_8);
        return login.isEmpty() ? "" : "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    /** Turns a connection to this proxy into a connection to the target. */
    void tunnel(Socket socket, Endpoint target) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        if (socks) {
            socksLogin(socket, in);
            socksConnect(socket, in, target);
            return;
        }
        String host = target.host().contains(":") ? "[" + target.host() + "]" : target.host();
        String authority = host + ":" + target.port();
        String request =
                "CONNECT "
                        + authority
                        + " HTTP/1.1\r\nHost: "
                        + authority
                        + "\r\n"
                        + (login.isEmpty()
                                ? ""
                                : "Proxy-Authorization: " + authorization() + "\r\n")
                        + "\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        // Read byte by byte, because the target's first bytes may follow at once.
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\n\n", Math.max(0, head.length() - 2)) < 0) {
            int next = in.read();
            if (next < 0 || head.length() > HEAD_BYTES_MAX) {
                throw new IOException("no valid response to CONNECT");
            }
            if (next != '\r') {
                head.append((char) next);
            }
        }
        String status = head.substring(0, head.indexOf("\n"));
        if (!status.matches("HTTP/1\\.\\d 2\\d\\d.*")) {
            throw new IOException("CONNECT failed with " + status.replaceAll("[^ -~]", "?"));
        }
    }

    private void socksLogin(Socket socket, DataInputStream in) throws IOException {
        socket.getOutputStream()
                .write(
                        login.isEmpty()
                                ? new byte[] {SOCKS, 1, NO_LOGIN}
                                : new byte[] {SOCKS, 2, NO_LOGIN, PASSWORD});
        if (in.readByte() != SOCKS) {
            throw new IOException("the response is not SOCKS5");
        }
        byte method = in.readByte();
        if (method == NO_LOGIN) {
            return;
        }
        if (method != PASSWORD || login.isEmpty()) {
            throw new IOException("a login is required");
        }
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.write(1);
        login.forEach(part -> writeText(request, part));
        socket.getOutputStream().write(request.toByteArray());
        if ((in.readShort() & 0xff) != 0) {
            throw new IOException("the login was rejected");
        }
    }

    private static void socksConnect(Socket socket, DataInputStream in, Endpoint target)
            throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(new byte[] {SOCKS, CONNECT, 0});
        InetAddress address = ProxyRules.literal(target.host());
        if (address == null) {
            request.write(NAME);
            writeText(request, target.host());
        } else {
            request.write(address instanceof Inet4Address ? IPV4 : IPV6);
            request.writeBytes(address.getAddress());
        }
        new DataOutputStream(request).writeShort(target.port());
        socket.getOutputStream().write(request.toByteArray());
        byte[] reply = new byte[4];
        in.readFully(reply);
        if (reply[1] != 0) {
            throw new IOException("CONNECT failed with SOCKS error " + reply[1]);
        }
        int boundAddress =
                switch (reply[3]) {
                    case IPV4 -> 4;
                    case IPV6 -> 16;
                    default -> in.readUnsignedByte();
                };
        in.skipNBytes(boundAddress + Short.BYTES);
    }

    private static void writeText(ByteArrayOutputStream out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.write(bytes.length);
        out.writeBytes(bytes);
    }

    /** Describes the proxy without its login. */
    @Override
    public String toString() {
        return "proxy " + address.authority() + " (" + variable + ")";
    }
}
