package org.pdtoolkit.storage.encryption;

import org.pdtoolkit.bytes.Bytes;
import org.pdtoolkit.storage.Storage;

/**
 * Encrypts single records. A record can be decrypted only with the place for which it was
 * encrypted, so it cannot be moved or swapped unnoticed. Thread-safe.
 */
public interface RecordCipher {
    /** Leaves records as they are. */
    RecordCipher NONE =
            new RecordCipher() {
                @Override
                public Bytes encrypt(Bytes plain, byte[] place) {
                    return plain;
                }

                @Override
                public Bytes decrypt(Bytes stored, byte[] place) {
                    return stored;
                }
            };

    /** The bytes that encryption adds to a record: the key id, the nonce and the tag. */
    int OVERHEAD_BYTES = 5 + 12 + 16;

    /** Returns the cipher of a storage, for the files that a member keeps beside it. */
    static RecordCipher of(Storage storage) {
        return storage instanceof EncryptedStorage encrypted ? encrypted.cipher() : NONE;
    }

    /**
     * Returns the record to store.
     *
     * @param place a letter for the kind of record, followed by its position
     */
    Bytes encrypt(Bytes plain, byte[] place);

    /** Returns the content of a record, or {@code null} if it fails authentication. */
    Bytes decrypt(Bytes stored, byte[] place);
}
