package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.jetstream.GoTime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The lifetime of a stored message. */
public final class Expiry {
    private static final Pattern TTL = Pattern.compile("\r\nNats-TTL: *(\\S+)");

    private Expiry() {}

    /**
     * Whether the message's TTL or its stream's {@code max_age} has run out.
     *
     * @param message as {@code STREAM.MSG.GET} answers it
     */
    public static boolean isOver(JsonNode message, JsonNode config, Instant now) {
        byte[] headers = Base64.getDecoder().decode(message.path("hdrs").asText(""));
        Matcher header = TTL.matcher(new String(headers, StandardCharsets.ISO_8859_1));
        String ttl = config.path("allow_msg_ttl").asBoolean() && header.find() ? header.group(1) : "0";
        if (ttl.equalsIgnoreCase("never")) {
            return false;
        }
        Duration age = Duration.between(GoTime.parse(message.path("time").asText()), now);
        long maxAge = config.path("max_age").asLong();
        long seconds = seconds(ttl);
        return (maxAge > 0 && age.toNanos() >= maxAge) || (seconds > 0 && age.toSeconds() >= seconds);
    }

    private static long seconds(String ttl) {
        try {
            return ttl.matches("\\d+")
                    ? Long.parseLong(ttl)
                    : Duration.ofNanos(GoTime.parseDuration(ttl)).toSeconds();
        } catch (IllegalArgumentException _) {
            return 0;
        }
    }
}
