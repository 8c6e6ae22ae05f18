package org.pdtoolkit.net.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.tls.TlsFiles;

/** Tests the choice among a member's client URLs. Opens no connection. */
class ClientUrlsTest {
    private static Optional<TlsFiles> files(Optional<Path> authority) {
        return Optional.of(new TlsFiles(Path.of("cert"), Path.of("key"), authority));
    }

    private static List<String> urls(String words) {
        return List.of(words.split(" +"));
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    https://a:1 https://b:1, https://a:1 https://b:1
                    http://a_b:1, http://a_b:1 https://a_b:1
                    http://a:1 https://a:2, https://a:2 http://a:1 https://a:1
                    http://[::1]:1 https://a:2, https://a:2 http://[::1]:1
                    https://a:2 http://localhost:1, https://a:2 http://localhost:1
                    http://a:1 https://127.0.0.1:2, http://a:1 https://a:1 https://127.0.0.1:2
                    http://127.0.0.1:1, http://127.0.0.1:1
                    invalid, invalid
                    """)
    void onlyACallerWithACaPrefersTls(String advertised, String requests) {
        List<String> given = urls(advertised);
        Optional<TlsFiles> mutual = files(Optional.of(Path.of("ca")));
        assertEquals(urls(requests), ClientUrls.inCallOrder(given, mutual));
        assertEquals(given, ClientUrls.inCallOrder(given, files(Optional.empty())));
    }
}
