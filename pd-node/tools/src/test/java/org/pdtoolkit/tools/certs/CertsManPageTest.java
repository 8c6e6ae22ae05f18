package org.pdtoolkit.tools.certs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pdtoolkit.tools.storage.CommandManPage;
import picocli.CommandLine.Model.CommandSpec;

/** Generates {@code pd-node-certs(8)} from the picocli model, and checks the committed page. */
class CertsManPageTest extends CommandManPage {
    private static final Path PAGE = Path.of("../../man/pd-node-certs.8");

    @Test
    void thePageIsCurrent() throws IOException {
        write();
        if (Boolean.getBoolean("testdata.rewrite")) {
            Files.writeString(PAGE, written());
        }
        assertEquals(
                Files.readString(PAGE),
                written(),
                PAGE + " differs; run this test with -Dtestdata.rewrite=true");
    }

    private void write() {
        List<CommandSpec> commands =
                begin(
                        "PD-NODE-CERTS",
                        "create and renew the TLS certificates of a small cluster",
                        CertsCommand.of(STREAMS));
        line(".SH DESCRIPTION");
        text(
                "Keeps a certificate authority (CA) and the certificates that it has signed in one"
                        + " directory, and prints the configuration that uses them. Run it on an"
                        + " administrator's machine, and give each host only the CA certificate and"
                        + " its own two files.",
                "NAME becomes the common name, which \\fBcert\\-allowed\\-cn\\fR and roles refer"
                        + " to. Certificates of members and servers allow serverAuth and"
                        + " clientAuth, and are valid for their hosts, localhost and 127.0.0.1."
                        + " Certificates of clients allow only clientAuth. Every certificate is"
                        + " valid from one hour before its creation, and no longer than the CA.",
                "No command overwrites a key. To change the key or the hosts of a certificate,"
                        + " remove its two files and add it again. The old certificate stays valid"
                        + " until it expires; this tool writes no revocation lists.");
        line(".SH COMMANDS");
        commands.forEach(this::command);
        line(".SH FILES");
        entry("ca.pem", "The CA certificate. Every member and client needs it.");
        entry("ca\\-key.pem", "The CA's key. Only \\fBadd\\fR and \\fBrenew\\fR need it.");
        entry("NAME.pem", "A certificate.");
        entry("NAME\\-key.pem", "Its key: ECDSA P\\-256 in unencrypted PKCS #8, with mode 0600.");
        line(".SH EXIT STATUS");
        entry("0", "Success.");
        entry("1", "An I/O error occurred, permission was denied, or the disk is full.");
        entry("2", "Invalid arguments, a file already exists, or the CA cannot sign.");
        entry("3", "A certificate or key is missing or malformed, or the CA's key does not match.");
        line(".SH SEE ALSO");
        line(".BR pd-node (8),");
        line(".BR pdctl (1),");
        line("and the guide tls.md");
    }

    private void entry(String tag, String text) {
        line(".TP\n\\fB" + tag + "\\fR\n" + text);
    }
}
