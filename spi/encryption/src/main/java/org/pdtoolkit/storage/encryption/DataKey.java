package org.pdtoolkit.storage.encryption;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.Aead;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.aead.AesGcmKey;
import com.google.crypto.tink.aead.AesGcmParameters;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.subtle.AesGcmJce;
import com.google.crypto.tink.subtle.Hkdf;
import com.google.crypto.tink.subtle.Random;
import com.google.crypto.tink.util.SecretBytes;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pdtoolkit.bytes.Bytes;

/**
 * The secret from which HKDF derives all keys of one data directory.
 *
 * <p>Records have Tink's format for AES-256-GCM, which begins with a key id. With random nonces, a
 * key may encrypt at most 2^32 records. So each instance draws a new id for its first record, and
 * again long before that limit. The key follows from the id, and nothing has to be stored.
 *
 * <p>Thread-safe.
 */
final class DataKey implements RecordCipher {
    static final int BYTES = 32;

    /** The size of an encrypted segment of a stream. The first one includes the header. */
    private static final int SEGMENT_BYTES = 16 << 10;

    private static final int STREAM_HEADER_BYTES = 1 + BYTES + 7;
    private static final int TAG_BYTES = 16;
    private static final String HKDF = "HmacSha256";

    /** Leaves room for sixteen instances that draw the same id. */
    private static final long RECORDS_PER_KEY = 1L << 28;

    private final byte[] secret;
    private final long recordsPerKey;

    /** The keys that have decrypted a record, by id. */
    private final Map<Integer, Aead> known = new ConcurrentHashMap<>();

    private Aead current;
    private long recordsLeft;

    DataKey(byte[] secret) {
        this(secret, RECORDS_PER_KEY);
    }

    DataKey(byte[] secret, long recordsPerKey) {
        this.secret = secret.clone();
        this.recordsPerKey = recordsPerKey;
    }

    static byte[] newSecret() {
        return Random.randBytes(BYTES);
    }

    @Override
    public Bytes encrypt(Bytes plain, byte[] place) {
        try {
            return Bytes.wrap(keyForRecord().encrypt(plain.toArray(), place));
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    private synchronized Aead keyForRecord() {
        if (recordsLeft == 0) {
            current = recordKey(Random.randInt());
            recordsLeft = recordsPerKey;
        }
        recordsLeft--;
        return current;
    }

    @Override
    public Bytes decrypt(Bytes stored, byte[] place) {
        if (stored.size() < OVERHEAD_BYTES) {
            return null;
        }
        byte[] record = stored.toArray();
        int id = ByteBuffer.wrap(record).getInt(1);
        Aead cached = known.get(id);
        Aead key = cached == null ? recordKey(id) : cached;
        try {
            Bytes plain = Bytes.wrap(key.decrypt(record, place));
            if (cached == null) {
                known.put(id, key);
            }
            return plain;
        } catch (GeneralSecurityException e) {
            return null;
        }
    }

    @AccessesPartialKey
    private Aead recordKey(int id) {
        try {
            byte[] key = derive('R', id);
            return AesGcmJce.create(
                    AesGcmKey.builder()
                            .setParameters(
                                    AesGcmParameters.builder()
                                            .setKeySizeBytes(BYTES)
                                            .setIvSizeBytes(12)
                                            .setTagSizeBytes(TAG_BYTES)
                                            .setVariant(AesGcmParameters.Variant.TINK)
                                            .build())
                            .setKeyBytes(SecretBytes.copyFrom(key, InsecureSecretKeyAccess.get()))
                            .setIdRequirement(id)
                            .build());
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** Returns the cipher for streams, which derives a new key for each stream. */
    AesGcmHkdfStreaming streams() {
        try {
            return new AesGcmHkdfStreaming(derive('S', 0), HKDF, BYTES, SEGMENT_BYTES, 0);
        } catch (GeneralSecurityException e) {
            throw unsupported(e);
        }
    }

    /** Returns the size of the content of an encrypted stream. */
    static long contentBytes(long streamBytes) {
        return streamBytes
                - STREAM_HEADER_BYTES
                - TAG_BYTES * Math.ceilDiv(streamBytes, SEGMENT_BYTES);
    }

    private byte[] derive(char use, int id) throws GeneralSecurityException {
        byte[] info = ByteBuffer.allocate(1 + Integer.BYTES).put((byte) use).putInt(id).array();
        return Hkdf.computeHkdf(HKDF, secret, null, info, BYTES);
    }

    static IllegalStateException unsupported(Exception e) {
        return new IllegalStateException("this JVM cannot encrypt with AES-256-GCM", e);
    }
}
