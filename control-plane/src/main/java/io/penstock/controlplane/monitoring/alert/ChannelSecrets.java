package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.egress.WebhookSignature;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/** The secrets of channels and the codes that confirm e-mail addresses. */
@Singleton
class ChannelSecrets {
    static final Duration CODE_LIFE = Duration.ofDays(1);

    private static final String KEY_LABEL = "webhook";
    private static final String CODE_LABEL = "channel-code";
    private static final int CODE_BYTES = 6;

    private final Secrets secrets;
    private final Clock clock;

    ChannelSecrets(Secrets secrets, Clock clock) {
        this.secrets = secrets;
        this.clock = clock;
    }

    /** Replaces the channel's key, and returns it in the form that the tenant gets once. */
    String newKey(ChannelEntity channel) {
        byte[] key = secrets.random(WebhookSignature.KEY_BYTES);
        channel.secret = secrets.seal(KEY_LABEL, owner(channel.id), key);
        channel.secretsVersion++;
        return WebhookSignature.secret(key);
    }

    /** Seals a secret that the receiver issued. */
    void keep(ChannelEntity channel, String secret) {
        channel.secret = secrets.seal(KEY_LABEL, owner(channel.id), secret.getBytes(StandardCharsets.UTF_8));
        channel.secretsVersion++;
    }

    /** Empty if the session secret that sealed the key is no longer accepted. */
    Optional<byte[]> key(ChannelEntity channel) {
        try {
            return Optional.of(secrets.unseal(KEY_LABEL, owner(channel.id), channel.secret));
        } catch (GeneralSecurityException otherSecret) {
            return Optional.empty();
        }
    }

    /** See {@link Secrets#resealed}. */
    Optional<byte[]> resealed(String channelId, byte[] sealed) throws GeneralSecurityException {
        return secrets.resealed(KEY_LABEL, owner(channelId), sealed);
    }

    /** Replaces the channel's code, and returns it in the form that is mailed. */
    String newCode(ChannelEntity channel) {
        String code = HexFormat.of().withUpperCase().formatHex(secrets.random(CODE_BYTES));
        channel.codeMac = secrets.mac(CODE_LABEL, bound(channel, code));
        channel.codeExpiresAt = clock.instant().plus(CODE_LIFE);
        return code.replaceAll("(.{4})(?=.)", "$1-");
    }

    boolean accepts(ChannelEntity channel, String typed) {
        String code = typed.replaceAll("[\\s\\h-]", "").toUpperCase(Locale.ROOT);
        return channel.codeMac != null
                && clock.instant().isBefore(channel.codeExpiresAt)
                && secrets.verifies(CODE_LABEL, bound(channel, code), channel.codeMac);
    }

    private static String bound(ChannelEntity channel, String code) {
        return channel.id + " " + channel.target + " " + code;
    }

    private static byte[] owner(String channelId) {
        return channelId.getBytes(StandardCharsets.UTF_8);
    }
}
