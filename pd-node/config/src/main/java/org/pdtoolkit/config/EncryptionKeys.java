package org.pdtoolkit.config;

import static org.pdtoolkit.config.ConfigKey.key;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.pdtoolkit.config.ConfigKey.Group;
import org.pdtoolkit.storage.encryption.Encryption;
import org.pdtoolkit.storage.encryption.MasterKey;

/**
 * The options in {@link ConfigSchema} for encryption at rest. The file keys are PD's and TiKV's.
 */
public final class EncryptionKeys {
    private static final List<ConfigKey<?>> LIST = new ArrayList<>();
    private static final String PLAINTEXT = "plaintext";
    private static final String FILE = "file";

    public static final ConfigKey<String> METHOD =
            key(
                            "data-encryption-method",
                            ConfigType.choice(PLAINTEXT, "aes128-ctr", "aes192-ctr", "aes256-ctr"),
                            Group.SECURITY)
                    .inFile("security.encryption.data-encryption-method")
                    .defaults(PLAINTEXT)
                    .doc(
                            "Encryption of the data directory. Any method but"
                                    + " plaintext selects AES-256-GCM, and needs"
                                    + " master-key-path."
                                    + " To turn it on or off for existing data, use"
                                    + " pd-node storage convert.")
                    .register(LIST::add);

    public static final ConfigKey<String> TYPE =
            key("master-key-type", ConfigType.choice(FILE, "kms", PLAINTEXT), Group.SECURITY)
                    .inFile("security.encryption.master-key.type")
                    .defaults(FILE)
                    .doc("Source of the master key. With encryption, only file is accepted.")
                    .register(LIST::add);

    public static final ConfigKey<Path> PATH =
            key("master-key-path", ConfigType.path("FILE"), Group.SECURITY)
                    .inFile("security.encryption.master-key.path")
                    .doc(
                            "File with the master key as 64 hexadecimal digits."
                                    + " Keep it on another disk than the data.")
                    .register(LIST::add);

    static final ConfigKey<String> PREVIOUS_TYPE =
            key(
                            "previous-master-key-type",
                            ConfigType.choice(FILE, "kms", PLAINTEXT),
                            Group.SECURITY)
                    .inFile("security.encryption.previous-master-key.type")
                    .defaults(FILE)
                    .doc("Source of the previous master key. Only a file is read.")
                    .register(LIST::add);

    static final ConfigKey<Path> PREVIOUS_PATH =
            key("previous-master-key-path", ConfigType.path("FILE"), Group.SECURITY)
                    .inFile("security.encryption.previous-master-key.path")
                    .doc(
                            "File with the master key that master-key-path"
                                    + " replaces. After one start, the data no longer needs"
                                    + " it.")
                    .register(LIST::add);

    static final List<ConfigKey<?>> ROWS = Collections.unmodifiableList(LIST);

    private EncryptionKeys() {}

    static boolean isOn(NodeConfig config) {
        return !config.find(METHOD).orElse(PLAINTEXT).equals(PLAINTEXT);
    }

    /** Checks that the options fit together, without reading a key. */
    static void check(NodeConfig config, List<String> problems, List<String> warnings) {
        String type = config.find(TYPE).orElse(FILE);
        if (!isOn(config)) {
            config.find(PATH)
                    .ifPresent(path ->
                            warnings.add(
                                    "the data is not encrypted: a master key is"
                                            + " set, but data-encryption-method is plaintext"));
        } else if (type.equals("kms")) {
            problems.add(
                    "the master key type kms is not supported. Have your key"
                            + " service write a key of 64 hexadecimal"
                            + " digits to a file on a tmpfs before the start, and"
                            + " set type = \"file\" and path in"
                            + " [security.encryption.master-key]");
        } else if (!type.equals(FILE) || config.find(PATH).isEmpty()) {
            problems.add(
                    "data-encryption-method needs a master key. Create one with"
                            + " 'openssl rand -hex 32', and set"
                            + " type = \"file\" and path in [security.encryption.master-key]");
        }
    }

    /** Reads the master key. See {@link MasterKey#read(Path)}. */
    static Encryption read(NodeConfig config) {
        return isOn(config)
                ? new Encryption(
                        Optional.of(MasterKey.read(config.find(PATH).orElseThrow())),
                        config.find(PREVIOUS_PATH)
                                .filter(path ->
                                        config.find(PREVIOUS_TYPE).orElse(FILE).equals(FILE)))
                : Encryption.OFF;
    }
}
