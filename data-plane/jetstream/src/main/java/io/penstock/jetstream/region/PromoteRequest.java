package io.penstock.jetstream.region;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.DryRun;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Turns {@code STREAM.PROMOTE} into the update that it stands for. */
final class PromoteRequest {
    /**
     * @param subjects in place of the origin's; may be absent
     * @param planned whether to abort instead of leaving anything behind; if absent, only while the origin answers
     */
    record Body(
            @JsonProperty("subjects") List<String> subjects,
            @JsonProperty("planned") Boolean planned) {
        PlannedPromotion.Mode mode() {
            if (planned == null) {
                return PlannedPromotion.Mode.UNLESS_LOST;
            }
            return planned ? PlannedPromotion.Mode.PLANNED : PlannedPromotion.Mode.ANYWAY;
        }
    }

    private PromoteRequest() {}

    static Body read(ApiCall call) {
        try {
            return Calls.isBlank(call.body())
                    ? new Body(null, null)
                    : JetStreamJson.read(call.body(), Body.class, true);
        } catch (InvalidJsonException e) {
            throw JsError.INVALID_JSON.raise(e.getMessage());
        }
    }

    /** @param ofCut the configuration that a standby's last cut gives it, or null */
    static ApiCall asUpdate(ApiCall call, StreamConfig stream, StreamConfig ofCut) {
        List<String> subjects = Objects.requireNonNullElse(read(call).subjects(), List.of());
        if (ofCut == null || stream.mirror() == null) {
            return updateTo(
                    call, promoted(stream, subjects, call.account().context().remote()::current));
        }
        return updateTo(
                call,
                subjects.isEmpty()
                        ? ofCut
                        : ofCut.toBuilder().subjects(subjects).build());
    }

    static ApiCall updateTo(ApiCall call, StreamConfig config) {
        String verb = DryRun.asked(call) ? "CHECK_UPDATE." : "UPDATE.";
        String subject = "$JS.API.STREAM." + verb + Subjects.fromUtf8(config.name());
        return new ApiCall(
                call.account(),
                subject,
                call.reply(),
                call.headers(),
                JetStreamJson.write(config),
                call.origin(),
                call.heard());
    }

    /** @param remote finds a stream of another region by name, or gives null */
    static StreamConfig promoted(StreamConfig stream, List<String> subjects, Function<String, StreamConfig> remote) {
        if (stream.mirror() == null) {
            if (Promotion.of(stream).count() == 0) {
                throw JsError.STREAM_INVALID_CONFIG.raise("only a mirror can be promoted");
            }
            return stream;
        }
        StreamConfig origin = stream.mirror().external() == null
                ? remote.apply(stream.mirror().name())
                : null;
        if (subjects.isEmpty() && origin != null && MetadataFlag.SUSPENDED.isSet(origin)) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "the origin is deleted or suspended: restore it, or name the subjects in the request");
        }
        boolean failover = origin != null && StreamRole.of(stream).isStandby();
        if (subjects.isEmpty()
                && (origin == null
                        || (origin.subjects().isEmpty()
                                && (!failover || origin.sources().isEmpty())))) {
            throw JsError.STREAM_INVALID_CONFIG.raise(
                    "the origin is not a stream with subjects in another region: name the subjects in the request");
        }
        StreamConfig.Builder config = stream.toBuilder().mirror(null).mirrorDirect(false);
        config.subjects(subjects.isEmpty() ? origin.subjects() : subjects);
        if (origin != null) {
            takeOver(stream, origin, config);
        }
        if (failover) {
            takeOverForWorkers(stream, origin, config);
        }
        return config.build();
    }

    /** The same promoting update, which has been checked, with what the hand-over has found. */
    static ApiCall amended(ApiCall update, UnaryOperator<StreamConfig> amend) {
        StreamConfig asked;
        try {
            asked = JetStreamJson.read(update.body(), StreamConfig.class, false, Long.MAX_VALUE);
        } catch (InvalidJsonException e) {
            throw JsError.INVALID_JSON.raise(e.getMessage());
        }
        StreamConfig next = amend.apply(asked);
        return next.equals(asked) ? update : update.withBody(JetStreamJson.write(next));
    }

    /** What the origin's publishers rely on. Limits, storage and placement stay the mirror's. */
    private static void takeOver(StreamConfig mirror, StreamConfig origin, StreamConfig.Builder config) {
        if (origin.allowMsgCounter()) {
            throw JsError.STREAM_INVALID_CONFIG.raise("a mirror of a counter stream can not be promoted");
        }
        long window = mirror.duplicateWindow() > 0 ? mirror.duplicateWindow() : origin.duplicateWindow();
        config.duplicateWindow(mirror.maxAge() > 0 ? Math.min(window, mirror.maxAge()) : window)
                .noAck(origin.noAck())
                .subjectTransform(origin.subjectTransform())
                .republish(mirror.republish() == null ? origin.republish() : mirror.republish())
                .allowDirect(mirror.allowDirect() || origin.allowDirect())
                .allowRollupHdrs(mirror.allowRollupHdrs() || (origin.allowRollupHdrs() && !mirror.denyPurge()))
                .allowMsgTtl(mirror.allowMsgTtl() || origin.allowMsgTtl())
                .subjectDeleteMarkerTtl(origin.subjectDeleteMarkerTtl())
                .allowAtomic(origin.allowAtomic())
                .allowBatched(origin.allowBatched())
                .allowMsgSchedules(origin.allowMsgSchedules());
    }

    /** What the origin's consumers and buckets rely on. */
    private static void takeOverForWorkers(StreamConfig mirror, StreamConfig origin, StreamConfig.Builder config) {
        config.retention(origin.retention())
                .sealed(mirror.sealed() || origin.sealed())
                .sources(origin.sources())
                .consumerLimits(origin.consumerLimits())
                .denyDelete(mirror.denyDelete() || origin.denyDelete())
                .denyPurge(mirror.denyPurge() || (origin.denyPurge() && !mirror.allowRollupHdrs()));
        if (origin.retention() != RetentionPolicy.LIMITS || Failover.isBucket(origin)) {
            config.discard(origin.discard())
                    .discardNewPerSubject(origin.discardNewPerSubject())
                    .maxMsgsPerSubject(origin.maxMsgsPerSubject());
        }
        if (Failover.isBucket(origin) && !MetadataFlag.SUSPENDED.isSet(origin)) {
            config.maxAge(origin.maxAge()).duplicateWindow(origin.duplicateWindow());
        }
    }
}
