package io.penstock.admin.backup.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.crypto.tink.AccessesPartialKey;
import com.google.crypto.tink.InsecureSecretKeyAccess;
import com.google.crypto.tink.StreamingAead;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingKey;
import com.google.crypto.tink.streamingaead.AesGcmHkdfStreamingParameters;
import com.google.crypto.tink.subtle.AesGcmHkdfStreaming;
import com.google.crypto.tink.util.SecretBytes;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Settings;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The operator's key for backups. Each object is encrypted with Tink's streaming AEAD and bound to its name. */
public final class BackupKey {
    private static final int KEY_BYTES = 32;
    private static final int SEGMENT_BYTES = 64 << 10;

    private final StreamingAead cipher;
    private final String id;

    /** @param setting names the key in an error */
    @AccessesPartialKey
    public BackupKey(String setting, String base64) {
        byte[] key = decode(setting, base64);
        try {
            AesGcmHkdfStreamingParameters parameters = AesGcmHkdfStreamingParameters.builder()
                    .setKeySizeBytes(KEY_BYTES)
                    .setDerivedAesGcmKeySizeBytes(KEY_BYTES)
                    .setHkdfHashType(AesGcmHkdfStreamingParameters.HashType.SHA256)
                    .setCiphertextSegmentSizeBytes(SEGMENT_BYTES)
                    .build();
            this.cipher = AesGcmHkdfStreaming.create(AesGcmHkdfStreamingKey.create(
                    parameters, SecretBytes.copyFrom(key, InsecureSecretKeyAccess.get())));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK lacks AES-GCM", e);
        }
        this.id = fingerprint(key).substring(0, 16);
    }

    /** The key for new backups, then the earlier keys that only read. */
    public static List<BackupKey> all(Settings settings) {
        List<BackupKey> keys = new ArrayList<>(List.of(new BackupKey("backup.key", settings.required("backup.key"))));
        settings.optional("backup.previous-keys").stream()
                .flatMap(text -> Stream.of(text.split("[\\s,]+")))
                .forEach(text -> keys.add(new BackupKey("backup.previous-keys", text)));
        return keys;
    }

    private static byte[] decode(String setting, String base64) {
        if (!base64.matches("[A-Za-z0-9+/]{43}=?")) {
            throw new AdminException(setting + " must be 32 bytes in base64. Make one with: openssl rand -base64 32");
        }
        return Base64.getDecoder().decode(base64);
    }

    /** SHA-256, in hex. */
    public static String fingerprint(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JDK lacks SHA-256", e);
        }
    }

    /** Tells keys apart and reveals nothing of them. */
    public String id() {
        return id;
    }

    OutputStream encrypt(OutputStream out, String name) throws IOException {
        try {
            return cipher.newEncryptingStream(out, name.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IOException(name + " cannot be encrypted", e);
        }
    }

    InputStream decrypt(InputStream in, String name) throws IOException {
        try {
            return cipher.newDecryptingStream(in, name.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IOException(name + " cannot be decrypted", e);
        }
    }
}
