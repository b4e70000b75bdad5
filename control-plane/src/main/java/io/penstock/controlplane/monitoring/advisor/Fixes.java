package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.delivery.consumer.ConsumerResource;
import io.penstock.controlplane.delivery.consumer.ConsumerResource.PauseRequest;
import io.penstock.controlplane.delivery.consumer.Consumers;
import io.penstock.controlplane.delivery.deadletter.DeadLetterActionResource;
import io.penstock.controlplane.delivery.deadletter.DeadLetterActionResource.DeadLetterSetup;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.RequestInfo;
import io.penstock.controlplane.provisioning.credential.CredentialResource;
import io.penstock.controlplane.provisioning.credential.CredentialResource.IssueRequest;
import io.penstock.controlplane.provisioning.credential.IssuanceResource;
import io.penstock.controlplane.provisioning.credential.RevokeRequest;
import io.penstock.controlplane.streams.kv.KvResource;
import io.penstock.controlplane.streams.object.ObjectResource;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamResource;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import org.jboss.resteasy.reactive.RestResponse;

/**
 * Applies a fix by calling the REST operation that makes the same change by hand, so its checks, limits and audit event are the
 * same. The gate does not see these calls: the caller checks {@link Fix.Action#permission} first.
 */
@ApplicationScoped
class Fixes {
    private final StreamResource streams;
    private final KvResource kvBuckets;
    private final ObjectResource objectBuckets;
    private final StreamAccess streamAccess;
    private final ConsumerResource consumerOperations;
    private final Consumers consumers;
    private final DeadLetterActionResource deadLetters;
    private final CredentialResource credentials;
    private final IssuanceResource issuances;
    private final Bodies bodies;
    private final ObjectMapper json;
    private final Clock clock;
    private final RequestInfo request;

    Fixes(
            StreamResource streams,
            KvResource kvBuckets,
            ObjectResource objectBuckets,
            StreamAccess streamAccess,
            ConsumerResource consumerOperations,
            Consumers consumers,
            DeadLetterActionResource deadLetters,
            CredentialResource credentials,
            IssuanceResource issuances,
            Bodies bodies,
            ObjectMapper json,
            Clock clock,
            RequestInfo request) {
        this.streams = streams;
        this.kvBuckets = kvBuckets;
        this.objectBuckets = objectBuckets;
        this.streamAccess = streamAccess;
        this.consumerOperations = consumerOperations;
        this.consumers = consumers;
        this.deadLetters = deadLetters;
        this.credentials = credentials;
        this.issuances = issuances;
        this.bodies = bodies;
        this.json = json;
        this.clock = clock;
        this.request = request;
    }

    /** The operation's answer, which is its plan in a dry run; a missing node where it has none. */
    JsonNode apply(String account, Finding finding, Fix fix) {
        return request.requiring(fix.action().permission(finding.target()), () -> call(account, finding, fix));
    }

    private JsonNode call(String account, Finding finding, Fix fix) {
        Target target = finding.target();
        String etag = currentEtag(account, finding, fix);
        Body<ObjectNode> body = body(fix.body(), ObjectNode.class);
        RestResponse<?> answer = switch (fix.action()) {
            case UPDATE_STREAM ->
                switch (target.type()) {
                    case KV_BUCKET -> kvBuckets.update(account, target.name(), etag, body);
                    case OBJECT_BUCKET -> objectBuckets.update(account, target.name(), etag, body);
                    default -> streams.update(account, target.name(), etag, null, body);
                };
            case CREATE_STREAM -> streams.create(account, false, body);
            case UPDATE_CONSUMER ->
                consumerOperations.update(account, target.stream(), target.name(), etag, /* replace= */ false, body);
            case SET_UP_DEAD_LETTERS ->
                deadLetters.setUp(account, target.stream(), target.name(), body(fix.body(), DeadLetterSetup.class));
            case PAUSE_CONSUMER -> consumerOperations.pause(account, target.stream(), target.name(), pause(fix));
            case DELETE_CONSUMER -> consumerOperations.delete(account, target.stream(), target.name(), etag);
            case REVOKE_CREDENTIAL -> issuances.revokeIssuance(target.id(), body(fix.body(), RevokeRequest.class));
            case ISSUE_CREDENTIAL ->
                credentials.issue(fix.body().path("user").asText(), bodies.of(new byte[0], IssueRequest.class));
            case RESTART_COUNT -> RestResponse.noContent();
        };
        if (answer.getHeaderString("Idempotent-Replayed") != null) {
            throw ProblemException.of(
                    ErrorCode.IDEMPOTENCY_KEY_REUSED, "This key belongs to an earlier fix. Send a new one.");
        }
        return answer.hasEntity() ? json.valueToTree(answer.getEntity()) : MissingNode.getInstance();
    }

    /** Refuses a stream or consumer that has changed since the finding. */
    private String currentEtag(String account, Finding finding, Fix fix) {
        Target target = finding.target();
        if (target.stream() == null) {
            return null;
        }
        if (target.type() == Target.Type.CONSUMER) {
            ConsumerInfo info = consumers.find(account, target.stream(), target.name());
            requireSame(finding, Basis.of(info.json()));
            return Views.etag(info);
        }
        StreamAccess.Found found = streamAccess.find(account, target.stream());
        requireSame(finding, Basis.of(found.info().json()));
        requireRoom(fix, found.info());
        return Views.etag(found.info(), found.deletionProtection());
    }

    /** A fix never removes stored messages and never lowers a limit. */
    private static void requireRoom(Fix fix, StreamInfo stream) {
        long stored = stream.bytes();
        long least = Math.max(stored, stream.maxBytes());
        if (fix.proposedMaxBytes() != null && fix.proposedMaxBytes() <= least) {
            throw ProblemException.invalid(
                    "max_bytes",
                    "range",
                    "more than " + Figures.bytes(least)
                            + (least == stored ? ", which the stream holds now" : ", its present limit"));
        }
    }

    private static void requireSame(Finding finding, String basis) {
        if (!finding.basis().equals(basis)) {
            throw ProblemException.of(
                    ErrorCode.VERSION_MISMATCH,
                    "The " + finding.target().words() + " has changed since the finding. Check again.");
        }
    }

    private Body<PauseRequest> pause(Fix fix) {
        Instant until =
                clock.instant().plus(Durations.parse(fix.body().path("for").asText()));
        return body(Fix.newBody().put("pause_until", until.toString()), PauseRequest.class);
    }

    private <T> Body<T> body(ObjectNode body, Class<T> type) {
        return bodies.of(body.toString().getBytes(StandardCharsets.UTF_8), type);
    }
}
