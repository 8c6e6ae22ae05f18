package org.pdtoolkit.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.net.support.CertificateMistake;
import org.pdtoolkit.net.tls.TlsFiles;

/** Tests that {@code --config-check} finds TLS mistakes, and that a start only warns of them. */
class CertificateValidatorTest {
    @TempDir Path folder;

    private TlsFiles files(CertificateMistake mistake) throws Exception {
        return mistake.write(folder, CertificateMistake.authority());
    }

    private LoadResult load(TlsFiles files, String flags) {
        List<String> args =
                new ArrayList<>(
                        List.of(
                                "--data-dir=" + folder.resolve("data"),
                                "--client-urls=https://127.0.0.1:2379",
                                "--peer-urls=https://127.0.0.1:2380",
                                "--cacert=" + files.authority().orElseThrow(),
                                "--cert=" + files.certificate(),
                                "--key=" + files.key()));
        args.addAll(List.of(flags.strip().split(" ")));
        return ConfigLoader.load(args.toArray(String[]::new), Map.of());
    }

    private void assertCheck(TlsFiles files, String flags, int exit, String message) {
        LoadResult.Exit check =
                assertInstanceOf(LoadResult.Exit.class, load(files, flags + " --config-check"));
        String text = check.stdoutText() + check.stderrText();
        assertEquals(exit, check.code(), text);
        assertEquals(1, text.lines().filter(line -> line.contains(message)).count(), text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    NO_SAN         | --name=a                  | 2 | no subject alternative name
                    WRONG_HOST     | --name=a                  | 2 | 127.0.0.1, only for 127.0.0.9
                    NO_SERVER_AUTH | --name=a                  | 2 | usage serverAuth
                    NO_CLIENT_AUTH | --name=a                  | 2 | usage clientAuth
                    NO_DIGITAL_SIGNATURE | --name=a            | 2 | usage digitalSignature
                    OTHER_CA       | --name=a                  | 2 | not signed by a trusted CA
                    EXPIRED        | --name=a                  | 2 | expired at
                    NOT_YET_VALID  | --name=a                  | 2 | is not valid before
                    EXPIRES_SOON   | --name=a                  | 0 | expires soon
                    OTHER_NAME     | --cert-allowed-cn=node    | 0 | 'stranger'
                    NONE | --advertise-client-urls=https://pd:2379 | 2 | is not valid for pd,
                    NONE | --advertise-peer-urls=https://[::1]:2380 | 2 | is not valid for ::1,
                    NONE | --advertise-client-urls=http://pd:2379  | 0 | use the same scheme
                    """)
    void findsTheMistakeAndStillStarts(
            CertificateMistake mistake, String flags, int exit, String message) throws Exception {
        TlsFiles files = files(mistake);
        assertCheck(files, flags, exit, message);
        LoadResult.Start start = assertInstanceOf(LoadResult.Start.class, load(files, flags));
        assertTrue(start.warnings().toString().contains(message), start.warnings().toString());
    }

    @Test
    void acceptsAGoodCertificateAlsoWithOtherCasInTheFile() throws Exception {
        TlsFiles files = files(CertificateMistake.NONE);
        Path authorities = files.authority().orElseThrow();
        Files.writeString(
                authorities,
                CertificateMistake.authority().getCertificatePEM() + Files.readString(authorities));
        assertCheck(files, "--cert-allowed-cn=node", 0, "config check successful");
    }

    @Test
    void etcdMembersDoNotCallClientPorts() throws Exception {
        TlsFiles peer = files(CertificateMistake.NONE);
        String flags =
                "--peer-cert=%s --peer-key=%s --peer-cacert=%s"
                        .formatted(peer.certificate(), peer.key(), peer.authority().orElseThrow());
        TlsFiles files = files(CertificateMistake.NO_CLIENT_AUTH);
        assertCheck(files, flags + " --etcd-only", 0, "config check successful");
        assertCheck(files, flags, 2, "usage clientAuth");
    }

    @Test
    void findsAKeyOfAnotherCertificate() throws Exception {
        TlsFiles files = files(CertificateMistake.NONE);
        Files.write(files.key(), Files.readAllBytes(files(CertificateMistake.NONE).key()));
        assertCheck(files, "--name=a", 2, "does not belong to");
    }
}
