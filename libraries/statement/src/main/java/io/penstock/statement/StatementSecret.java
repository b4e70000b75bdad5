package io.penstock.statement;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The key that two services share to sign and verify statements. */
public final class StatementSecret {
    private static final int LENGTH = 32;

    private final byte[] bytes;

    private StatementSecret(byte[] bytes) {
        this.bytes = bytes;
    }

    /** Reads the value of the configuration key {@code key}, which an error names. */
    public static StatementSecret parse(String key, String base64) {
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(base64.strip());
        } catch (IllegalArgumentException notBase64) {
            throw new IllegalArgumentException(key + " must be 32 bytes in base64, and is not base64", notBase64);
        }
        if (bytes.length != LENGTH) {
            throw new IllegalArgumentException(key + " must be 32 bytes in base64, it is " + bytes.length);
        }
        return new StatementSecret(bytes);
    }

    /** Reads the secret under {@code key} and the second accepted value under {@code key-alternate}, if it is set. */
    public static List<StatementSecret> accepted(String key, String base64, Optional<String> alternate) {
        return Stream.concat(
                        Stream.of(parse(key, base64)),
                        alternate.map(value -> parse(key + "-alternate", value)).stream())
                .toList();
    }

    byte[] bytes() {
        return bytes.clone();
    }
}
