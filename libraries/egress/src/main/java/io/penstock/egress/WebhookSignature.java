package io.penstock.egress;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs as the Standard Webhooks specification says, so that its libraries verify our requests. Pure. */
public final class WebhookSignature {
    public static final int KEY_BYTES = 32;

    private WebhookSignature() {}

    /** The key as the tenant gets it. */
    public static String secret(byte[] key) {
        return "whsec_" + Base64.getEncoder().encodeToString(key);
    }

    public static Map<String, String> headers(byte[] key, String id, Instant time, String body) {
        return headers(key, id, time, body.getBytes(StandardCharsets.UTF_8));
    }

    public static Map<String, String> headers(byte[] key, String id, Instant time, byte[] body) {
        String timestamp = Long.toString(time.getEpochSecond());
        byte[] mac = hmac(key, id + "." + timestamp + ".", body);
        return Map.of(
                "webhook-id", id,
                "webhook-timestamp", timestamp,
                "webhook-signature", "v1," + Base64.getEncoder().encodeToString(mac));
    }

    private static byte[] hmac(byte[] key, String prefix, byte[] body) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            mac.update(prefix.getBytes(StandardCharsets.UTF_8));
            return mac.doFinal(body);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HMAC-SHA256 is not available", e);
        }
    }
}
