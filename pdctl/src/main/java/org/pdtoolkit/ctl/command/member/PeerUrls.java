package org.pdtoolkit.ctl.command.member;

import java.util.List;
import org.pdtoolkit.ctl.client.CtlException;

/** Parses the comma-separated peer URLs of a command line. */
final class PeerUrls {
    private PeerUrls() {}

    /** Returns the URLs in the server's order. */
    static List<String> parse(String text, String example) {
        List<String> urls = List.of(text.split(",", -1));
        for (String url : urls) {
            if (!isPeerUrl(url)) {
                throw CtlException.invalid(
                        url,
                        "peer URL",
                        "http://HOST:PORT or https://HOST:PORT, with a host that the other"
                                + " members can reach",
                        example);
            }
        }
        return urls.stream().distinct().sorted().toList();
    }

    private static boolean isPeerUrl(String text) {
        if (!text.matches("https?://([\\w.-]+|\\[[0-9A-Fa-f:.]+]):[1-9][0-9]{0,4}")) {
            return false;
        }
        int colon = text.lastIndexOf(':');
        String host = text.substring(text.indexOf("://") + 3, colon);
        return Integer.parseInt(text.substring(colon + 1)) <= 65_535
                && !host.equals("0.0.0.0")
                && !host.equals("[::]");
    }
}
