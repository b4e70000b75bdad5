package io.penstock.jetstream.config;

import io.penstock.jetstream.state.cut.CutConfig;
import io.penstock.jetstream.state.cut.OriginSettings;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.PromotionNote;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The configuration with which a superseded stream becomes the standby of its successor. Pure. */
public final class Demotion {
    private Demotion() {}

    /**
     * The demoted stream keeps its own name, storage, replicas and placement, and takes the successor's limits. If the
     * successor's promotion has just restored shorter limits, the demoted stream keeps the longer of each pair. Settings that a
     * mirror cannot have, such as subjects, are cleared. The stream's next promotion takes them from its last cut.
     *
     * @param identity the identity of the superseded stream
     */
    public static StreamConfig standby(StreamConfig own, StreamConfig successor, String identity) {
        StreamConfig model = OriginSettings.forDemotion(own, successor);
        return Promotion.noteOrigin(standby(own, model, successor.name(), identity), successor);
    }

    /** The same for the stream as the catalog has it now, which may have changed since {@code asked} was made. */
    public static StreamConfig again(StreamConfig own, StreamConfig asked) {
        if (StreamRole.of(own).isStandby()) {
            return own;
        }
        Successor decided = Successor.of(own);
        if (decided == null || !decided.stream().equals(asked.mirror().name())) {
            throw OwnError.PROMOTION_ABORTED.raise("the stream has been promoted meanwhile");
        }
        return PromotionNote.copy(asked, standby(own, asked, decided.stream(), ""));
    }

    private static StreamConfig standby(StreamConfig own, StreamConfig model, String origin, String identity) {
        Map<String, String> metadata = new HashMap<>(own.metadata());
        metadata.keySet().removeIf(CutConfig::followsOrigin);
        model.metadata().forEach((key, value) -> {
            if (CutConfig.followsOrigin(key)) {
                metadata.put(key, value);
            }
        });
        metadata.put(Failover.KEY, "true");
        StreamConfig config = own.toBuilder()
                .mirror(new StreamSource(origin, 0, null, "", List.of(), null, null))
                .description(model.description())
                .maxAge(model.maxAge())
                .maxMsgs(model.maxMsgs())
                .maxBytes(model.maxBytes())
                .maxMsgsPerSubject(model.maxMsgsPerSubject())
                .maxMsgSize(model.maxMsgSize())
                .maxConsumers(model.maxConsumers())
                .discard(model.discard())
                .discardNewPerSubject(model.discardNewPerSubject())
                .retention(RetentionPolicy.LIMITS)
                .subjects(List.of())
                .sources(List.of())
                .subjectTransform(null)
                .republish(null)
                .noAck(false)
                .firstSeq(0)
                .duplicateWindow(0)
                .subjectDeleteMarkerTtl(0)
                .allowAtomic(false)
                .allowBatched(false)
                .allowMsgSchedules(false)
                .metadata(metadata)
                .build();
        config = new Promotion(own.name(), 0).setIn(Successor.set(PromotionNote.removeAll(config), null));
        return PromotionNote.DEMOTED.set(config, identity);
    }
}
