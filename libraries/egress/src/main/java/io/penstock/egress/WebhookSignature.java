package io.penstock.egress;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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
        return headers(List.of(key), id, time, body.getBytes(StandardCharsets.UTF_8));
    }

    /** Signs with each key. A receiver accepts the request if one signature is right. */
    public static Map<String, String> headers(List<byte[]> keys, String id, Instant time, byte[] body) {
        String timestamp = Long.toString(time.getEpochSecond());
        String signatures = keys.stream()
                .map(key -> "v1," + Base64.getEncoder().encodeToString(hmac(key, id + "." + timestamp + ".", body)))
                .collect(Collectors.joining(" "));
        return Map.of("webhook-id", id, "webhook-timestamp", timestamp, "webhook-signature", signatures);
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
