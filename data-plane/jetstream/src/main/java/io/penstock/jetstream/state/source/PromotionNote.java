package io.penstock.jetstream.state.source;

import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.StreamBirth;
import java.util.HashMap;
import java.util.Map;

/** The metadata in which the server notes what a stream went on from in a failover. Clients cannot set it. */
public enum PromotionNote {
    /** See {@link SkippedSequences}. */
    SKIPPED("penstock.skipped_sequences"),
    /** The ranges that earlier promotions of the same line skipped, with spaces between them. */
    SKIPPED_EARLIER("penstock.skipped_earlier"),
    /** When the origin last had the promoted state. */
    STATE_AT("penstock.promoted_state_at"),
    /** The last sequence of an origin that handed over its final state. */
    FINAL_SEQUENCE("penstock.final_sequence"),
    /** How many staged messages were kept beside the last cut. */
    KEPT_MESSAGES("penstock.kept_messages"),
    /** The limits that were raised for them, with spaces between them. */
    RAISED_LIMITS("penstock.raised_limits"),
    /** The origin's settings that the standby's own replaced; see {@code OriginSettings}. */
    ORIGIN_SETTINGS("penstock.origin_settings"),
    /** Which redriven jobs the promoted cut had; see {@code RedrivenJobs}. */
    COPIED_REDRIVES("penstock.copied_redrives"),
    /** The epochs of the promoted cut; see {@code Epochs}. */
    COPIED_EPOCHS("penstock.copied_epochs"),
    /** On a promoted stream and its standbys: see {@code Promotion.lineOf}. */
    LINE(StreamBirth.LINE_KEY),
    /** On a stream that comes from a backup, and on its successors: see {@link StreamBirth}. */
    BORN(StreamBirth.KEY),
    /** On a standby: its origin's count of promotions and names; see {@code Promotion.ofOrigin}. */
    ORIGIN_PROMOTION("penstock.origin_promotion"),
    /** On a standby that was a superseded stream: its identity at that time. */
    DEMOTED("penstock.demoted"),
    /** On a superseded stream: see {@code Supersession}. */
    SUPERSEDED("penstock.superseded");

    private final String key;

    PromotionNote(String key) {
        this.key = key;
    }

    /** Empty when it is not set. */
    public String of(StreamConfig config) {
        return config.metadata().getOrDefault(key, "");
    }

    /** @param value empty to remove it */
    public StreamConfig set(StreamConfig config, String value) {
        if (value.isEmpty() && !config.metadata().containsKey(key)) {
            return config;
        }
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(key, (_, _) -> value.isEmpty() ? null : value);
        return config.toBuilder().metadata(metadata).build();
    }

    /** {@code to} with the notes of {@code from}. */
    public static StreamConfig copy(StreamConfig from, StreamConfig to) {
        StreamConfig result = to;
        for (PromotionNote note : values()) {
            result = note.set(result, note.of(from));
        }
        return result;
    }

    public static StreamConfig removeAll(StreamConfig config) {
        return copy(config.toBuilder().metadata(Map.of()).build(), config);
    }
}
