package io.penstock.jetstream.region;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The latest value of one entry of a region's {@link ChangeLog}. With neither value the entry was removed.
 *
 * @param name of the stream; for a claim its number, and for usage empty
 * @param usage stored bytes and consumers, by tier
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
record Change(Kind kind, String account, String name, StreamConfig config, Map<Integer, Resources.Usage> usage) {
    private static final int ENTRY_BYTES = 1024;
    private static final int SOURCE_BYTES = 256;
    private static final int TOKEN_BYTES = 160;

    enum Kind {
        STREAM,
        /** A stream that the region is about to create or change. */
        CLAIM,
        USAGE
    }

    record Key(Kind kind, String account, String name) {
        Change removed() {
            return new Change(kind, account, name, null, null);
        }
    }

    Key key() {
        return new Key(kind, account, name);
    }

    boolean removes() {
        return config == null && usage == null;
    }

    /** Without the texts that other regions have no use for. */
    Change forOthers() {
        if (config == null) {
            return this;
        }
        // Without its metadata, an archived stream's max_bytes would count as a reservation.
        StreamConfig bare = config.toBuilder()
                .description("")
                .metadata(Stream.of(MetadataFlag.SUSPENDED, MetadataFlag.DELETED, MetadataFlag.FAILOVER)
                        .filter(flag -> flag.isSet(config))
                        .collect(Collectors.toMap(MetadataFlag::key, _ -> "true")))
                .maxBytes(ArchivePolicy.of(config).enabled() ? -1 : config.maxBytes())
                .build();
        bare = PromotionNote.ORIGIN_SETTINGS.set(PromotionNote.copy(config, bare), "");
        bare = PromotionNote.COPIED_EPOCHS.set(PromotionNote.COPIED_REDRIVES.set(bare, ""), "");
        if (kind == Kind.STREAM && Supersession.of(config) != null) {
            // It serves only after a promotion, so it keeps neither subjects nor former names from other streams.
            return new Change(
                    kind, account, name, bare.toBuilder().subjects(List.of()).build(), null);
        }
        bare = Successor.set(bare, Successor.of(config));
        return new Change(kind, account, name, Promotion.of(config).setIn(bare), null);
    }

    /** An estimate of the heap that it takes in another region. */
    long memoryBytes() {
        if (config == null) {
            return removes() ? 0 : ENTRY_BYTES;
        }
        long bytes = ENTRY_BYTES;
        for (String subject : config.subjects()) {
            bytes += 2L * subject.length()
                    + TOKEN_BYTES * (1 + subject.chars().filter(c -> c == '.').count());
        }
        for (StreamSource source : config.sources()) {
            bytes += SOURCE_BYTES * (1L + source.subjectTransforms().size());
        }
        return bytes;
    }
}
