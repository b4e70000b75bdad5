package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.recovery.failover.FailoverResource.Promotion;
import io.penstock.controlplane.recovery.failover.FailoverResource.PromotionRequest;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Makes a mirror take the place of its origin. */
@ApplicationScoped
class Promotions {
    private final StreamDependents dependents;
    private final JetStream jetStream;
    private final BrokerAudit audit;
    private final Event<StreamOpened> opened;
    private final Regions regions;

    Promotions(
            JetStream jetStream,
            BrokerAudit audit,
            Regions regions,
            Event<StreamOpened> opened,
            StreamDependents dependents) {
        this.dependents = dependents;
        this.regions = regions;
        this.jetStream = jetStream;
        this.audit = audit;
        this.opened = opened;
    }

    /** 409 unless the stream mirrors another stream of its account. */
    Origin origin(Found mirror) {
        JsonNode source = mirror.info().mirror();
        if (!source.isObject()) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "The stream is not a mirror.");
        }
        if (source.hasNonNull("external")) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "Its origin is in another account or at an edge site. Promote it with a PATCH that sets mirror to null.");
        }
        String name = source.path("name").asText();
        try {
            StreamInfo origin = jetStream.stream(mirror.account(), name);
            if (origin.isSuperseded()
                    && !origin.json().get("superseded_by").has("pending")
                    && mirror.info().failover().isObject()) {
                // A second mirror follows the name to the promoted one.
                name = origin.successor();
                origin = jetStream.stream(mirror.account(), name);
            }
            return Origin.reachable(name, mirror.info(), origin);
        } catch (ProblemException refused) {
            return switch (refused.code()) {
                case ErrorCode.NOT_FOUND -> Origin.deleted(name, mirror.info());
                case ErrorCode.UNAVAILABLE, ErrorCode.BROKER_TIMEOUT -> Origin.unreachable(name, mirror.info());
                default -> throw refused;
            };
        }
    }

    Promotion promote(Found mirror, PromotionRequest form) {
        if (takesBack(mirror.info())) {
            return takeBack(mirror, form);
        }
        Origin origin = origin(mirror);
        StreamInfo info = promote(mirror, form, origin);
        String account = mirror.account();
        return Promotion.of(new Found(account, info, mirror.deletionProtection()), settled(account, origin, info));
    }

    /** Promotes a mirror without asking its origin anything, and returns the promoted stream. */
    StreamInfo promote(Found mirror, PromotionRequest form, Origin origin) {
        String account = mirror.account();
        ObjectNode body = request(form);
        Supplier<JsonNode> promotion = () -> audit.around(
                account,
                "stream.promoted",
                StreamKind.STREAM.path(account, mirror.name()),
                Map.of(
                        "origin",
                        origin.name(),
                        "origin_state",
                        origin.state().word(),
                        "lag",
                        origin.lag(),
                        "last_seq",
                        origin.mirrorLastSeq()),
                () -> jetStream.ensure(account, "STREAM.PROMOTE." + mirror.name(), body));
        StreamInfo info = new StreamInfo(StreamOpened.aroundPromotion(opened, account, mirror.name(), promotion));
        dependents.follow(account, List.of(info));
        return info;
    }

    /** Whether the stream is superseded and may serve again. 409 while its successor exists. */
    private static boolean takesBack(StreamInfo stream) {
        if (stream.isMirror() || !stream.isSuperseded()) {
            return false;
        }
        if (stream.awaitsSuccessor() || stream.lacksSuccessor()) {
            return true;
        }
        throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        stream.name() + " is superseded by " + stream.successor()
                                + " and is no mirror of it, so it cannot take over. Fail back to it while both regions are up.")
                .param("live_stream", stream.successor());
    }

    /** Lets an origin serve again whose successor was lost, in the middle of its promotion or later. */
    private Promotion takeBack(Found origin, PromotionRequest form) {
        String account = origin.account();
        StreamInfo info = new StreamInfo(audit.around(
                account,
                "stream.promoted",
                StreamKind.STREAM.path(account, origin.name()),
                Map.of("taken_back_from", origin.info().successor()),
                () -> jetStream.call(account, "STREAM.PROMOTE." + origin.name(), request(form))));
        dependents.follow(account, List.of(info));
        return Promotion.of(new Found(account, info, origin.deletionProtection()), null);
    }

    /** Throws the refusal that {@link #promote} would get, and changes nothing. */
    Origin tryPromote(Found mirror, PromotionRequest form) {
        Origin origin = takesBack(mirror.info()) ? null : origin(mirror);
        var _ = jetStream.check(mirror.account(), "PROMOTE." + mirror.name(), request(form));
        return origin;
    }

    private ObjectNode request(PromotionRequest form) {
        if (!regions.several()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT,
                    "The service has one region. Promote the mirror with a PATCH that sets mirror to null.");
        }
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        if (form.planned() != null) {
            body.put("planned", form.planned());
        }
        if (form.subjects() != null) {
            form.subjects().forEach(body.putArray("subjects")::add);
        }
        return body;
    }

    /** An origin that was reachable has stopped by now, so what it keeps for itself can be counted. */
    private Origin settled(String account, Origin before, StreamInfo promoted) {
        if (before.state() != Origin.State.REACHABLE) {
            return before.state() == Origin.State.DELETED ? before : before.afterPromotion(promoted, null);
        }
        try {
            return before.afterPromotion(promoted, jetStream.stream(account, before.name()));
        } catch (ProblemException lost) {
            return before.afterPromotion(promoted, null);
        }
    }
}
