package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a server says of itself and of the account.
 *
 * @param account its name; empty if the server does not tell it
 * @param usage the answer to {@code $JS.API.INFO}
 * @param consumers by stream; only the origin's are read
 */
public record Side(
        String version,
        String account,
        boolean clustered,
        long maxPayload,
        JsonNode usage,
        List<JsonNode> streams,
        Map<String, List<JsonNode>> consumers) {
    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,4})\\.(\\d{1,4}).*");

    /** Empty if it has none. */
    public String domain() {
        return usage.path("domain").asText("");
    }

    public boolean canPauseConsumers() {
        return isAtLeast(11);
    }

    public boolean addsRemotesOnReload() {
        return isAtLeast(14);
    }

    /** The streams that a restart would empty: before 2.10.29, those that still hold the message of their {@code first_seq}. */
    public List<String> emptiedByRestart() {
        return streams.stream()
                .filter(_ -> version.matches("v?2\\.10\\.(1?\\d|2[0-8])(\\D.*)?"))
                .filter(stream -> stream.at("/state/messages").asLong() > 0
                        && stream.at("/state/first_seq").asLong()
                                <= stream.at("/config/first_seq").asLong())
                .map(StreamConfigs::name)
                .toList();
    }

    /** Whether it is version 2.{@code minor} or later. */
    boolean isAtLeast(int minor) {
        Matcher parts = VERSION.matcher(version);
        return parts.matches()
                && Integer.parseInt(parts.group(1)) * 10_000 + Integer.parseInt(parts.group(2)) >= 20_000 + minor;
    }
}
