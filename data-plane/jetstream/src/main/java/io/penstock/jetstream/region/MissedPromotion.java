package io.penstock.jetstream.region;

import io.penstock.jetstream.account.FormerNames;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.config.Supersession;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A promotion that a promoted stream, a superseded one or a standby of another region shows. The promoted stream may be deleted or
 * unreachable. A name does not tell which streams it has replaced, because a deleted stream can be declared again.
 *
 * @param witness the entry of the stream that knows of it
 */
record MissedPromotion(Change witness, Supersession record) {
    /** Null when the entry shows none. */
    static MissedPromotion of(String region, Change entry) {
        StreamConfig config = entry.config();
        if (config == null || PromotionNote.LINE.of(config).isEmpty()) {
            return null;
        }
        Promotion noted = switch (StreamRole.of(config)) {
            case STANDBY -> Promotion.ofOrigin(config);
            case PROMOTED -> Supersession.of(config) == null ? Promotion.of(config) : null;
            default -> null;
        };
        Supersession record = noted == null
                ? Supersession.of(config)
                : new Supersession(noted.count(), new Successor(region, config.name()));
        return record == null ? null : new MissedPromotion(entry, record);
    }

    String account() {
        return witness.account();
    }

    /** This region's streams that it has replaced, and that have not recorded it. */
    List<StreamConfig> unrecorded(OwnStreams own, FormerNames names) {
        StreamConfig config = witness.config();
        String line = PromotionNote.LINE.of(config);
        String first = Promotion.firstNameIn(line);
        return Stream.concat(Stream.of(first), names.promotedHere(first).stream())
                .distinct()
                // A standby itself stops when its origin has gone back.
                .filter(name ->
                        config.mirror() == null || !config.mirror().name().equals(name))
                .map(name -> own.get(account(), name))
                .filter(Objects::nonNull)
                .filter(stream -> line.equals(Promotion.lineOf(stream, own.created(account(), stream.name())))
                        && Promotion.of(stream).count() < record.count()
                        && !record.recordIn(stream).equals(stream))
                .toList();
    }
}
