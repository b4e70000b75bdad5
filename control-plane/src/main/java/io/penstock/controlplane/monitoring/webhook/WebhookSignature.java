package io.penstock.controlplane.monitoring.webhook;

import io.penstock.controlplane.platform.web.Secrets;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;

/** Signs as the Standard Webhooks specification says, so that its libraries verify our requests. Pure. */
public final class WebhookSignature {
    public static final int KEY_BYTES = 32;

    private WebhookSignature() {}

    /** The key as the tenant gets it. */
    public static String secret(byte[] key) {
        return "whsec_" + Base64.getEncoder().encodeToString(key);
    }

    public static Map<String, String> headers(byte[] key, String id, Instant time, String body) {
        String timestamp = Long.toString(time.getEpochSecond());
        byte[] mac = Secrets.hmac(key, id + "." + timestamp + "." + body);
        return Map.of(
                "webhook-id", id,
                "webhook-timestamp", timestamp,
                "webhook-signature", "v1," + Base64.getEncoder().encodeToString(mac));
    }
}
