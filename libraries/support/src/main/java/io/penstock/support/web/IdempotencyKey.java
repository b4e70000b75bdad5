package io.penstock.support.web;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.UUID;

/**
 * Identifies a request that may be repeated. A key counts for one caller and one operation, so two callers may choose
 * the same value. Billing stores the derived forms, so they must never change.
 */
public record IdempotencyKey(String caller, String operation, String value) {
    public static final String HEADER = "Idempotency-Key";

    /** How long the public API remembers a key. */
    public static final Duration RETENTION = Duration.ofDays(2);

    /** An internal service remembers a key for longer, because the public API may resume a call until it expires. */
    public static final Duration INTERNAL_RETENTION = RETENTION.plusDays(5);

    private static final int MAX_LENGTH = 255;

    /** Returns a client's header, or refuses it with 400. */
    public static String checked(String header) {
        boolean visible = header.chars().allMatch(c -> c > 0x20 && c < 0x7f);
        if (header.isEmpty() || header.length() > MAX_LENGTH || !visible) {
            throw ProblemException.of(
                    ErrorCode.INVALID_REQUEST, HEADER + " must be 1 to " + MAX_LENGTH + " visible ASCII characters.");
        }
        return header;
    }

    /** The header for the call that this request makes to another service. */
    public String forwarded() {
        return HexFormat.of().formatHex(Etags.sha256(joined(" ", caller, operation, value)));
    }

    /** The form for a table of keys. */
    public byte[] digest() {
        return Etags.sha256(joined("\n", caller, operation, value));
    }

    /** The form for a column of the object that the request creates. */
    public String uuid() {
        return UUID.nameUUIDFromBytes(joined("\n", caller, value, operation)).toString();
    }

    private static byte[] joined(String separator, String... parts) {
        return String.join(separator, parts).getBytes(StandardCharsets.UTF_8);
    }
}
