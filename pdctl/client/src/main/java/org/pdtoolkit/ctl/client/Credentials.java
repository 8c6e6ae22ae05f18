package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import org.pdtoolkit.units.BomText;

/**
 * An etcd user and its password. No flag takes the password itself, because command lines appear in
 * the shell history and in {@code ps}.
 *
 * @param user the user name; empty for none
 * @param passwordFile the file whose first line is the password; empty to use {@code password}
 * @param password the password from the environment; empty for none
 */
public record Credentials(String user, String passwordFile, String password) {
    public static final Credentials NONE = new Credentials("", "", "");

    private static final int FILE_BYTES_MAX = 64 << 10;

    public Credentials {
        if (user.contains(":")) {
            throw CtlException.usage(
                    "the user name contains ':'; pdctl takes no password on the command line",
                    "use --password-file FILE, PDCTL_PASSWORD, or 'pdctl context add --user NAME'");
        }
    }

    /**
     * Returns the value of the Authorization header, or an empty string if there is no user.
     *
     * @throws CtlException if the password is missing or its file is not usable
     */
    String authorization() {
        if (user.isEmpty()) {
            return "";
        }
        String secret = secret();
        if (secret.isEmpty()) {
            throw CtlException.usage(
                    "no password for user '" + user + "'",
                    "pass --password-file FILE with the password on its first line, or set"
                            + " PDCTL_PASSWORD");
        }
        byte[] pair = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    /**
     * Returns the password from the file or else from the environment, or an empty string.
     *
     * @throws CtlException if the file cannot be read
     */
    public String secret() {
        if (passwordFile.isEmpty()) {
            return password;
        }
        try {
            byte[] content = CredentialFiles.read(Path.of(passwordFile));
            if (content.length > FILE_BYTES_MAX) {
                throw new IOException("the file is larger than 64 KiB");
            }
            return BomText.decode(content).lines().findFirst().orElse("");
        } catch (IOException e) {
            throw CtlException.usage(
                    "cannot read the password file "
                            + passwordFile
                            + ": "
                            + (e instanceof NoSuchFileException ? "no such file" : e.toString()),
                    "check --password-file, or the password-file key of the context");
        }
    }

    @Override
    public String toString() {
        return user;
    }
}
