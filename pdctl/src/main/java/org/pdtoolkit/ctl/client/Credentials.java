package org.pdtoolkit.ctl.client;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Base64;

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
        String secret = passwordFile.isEmpty() ? password : readPassword();
        if (secret.isEmpty()) {
            throw CtlException.usage(
                    "no password for user '" + user + "'",
                    "pass --password-file FILE with the password on its first line, or set"
                            + " PDCTL_PASSWORD");
        }
        byte[] pair = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
        return "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    private String readPassword() {
        Path file = Path.of(passwordFile);
        try {
            if (!Files.isRegularFile(file) && Files.exists(file)
                    || Files.size(file) > FILE_BYTES_MAX) {
                throw new IOException("not a regular file of at most 64 KiB");
            }
            if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                throw CtlException.usage(
                        "the password file " + file + " is readable by all users",
                        "run: chmod 600 " + file);
            }
            return BomText.read(file).lines().findFirst().orElse("");
        } catch (IOException e) {
            throw CtlException.usage(
                    "cannot read the password file "
                            + file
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
