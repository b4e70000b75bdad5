package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Reservations;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamOpened;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Turns a superseded stream into the standby of its successor: in place if the broker can, and else by a new copy. */
@ApplicationScoped
class Standbys {
    private static final int TOO_MANY_STREAMS = 10027;
    private static final Set<Integer> NO_SPACE = Set.of(10002, 10028, 10047);
    /** The live stream has a consumer of that name, or is a work queue whose other consumer takes those jobs. */
    private static final Set<Integer> CONSUMER_REPLACED = Set.of(10013, 10099, 10100, 10105, 10148);

    private final JetStream jetStream;
    private final Event<StreamOpened> opened;

    Standbys(JetStream jetStream, Event<StreamOpened> opened) {
        this.jetStream = jetStream;
        this.opened = opened;
    }

    /** Whether {@link #demote} would work now. */
    boolean canDemote(String account, String stream) {
        return accepts(account, "STREAM.CHECK_DEMOTE." + stream);
    }

    /** False when the stream needs a new copy instead. */
    boolean demote(String account, String stream) {
        boolean demoted = accepts(account, "STREAM.DEMOTE." + stream);
        if (demoted) {
            opened.fire(new StreamOpened(account, stream, false));
        }
        return demoted;
    }

    /** Throws when the outcome is not known, or may differ in a moment. */
    private boolean accepts(String account, String api) {
        try {
            jetStream.call(account, api, null);
            return true;
        } catch (ProblemException refused) {
            if (refused.params().get("err_code") instanceof Integer && refused.code() != ErrorCode.UNAVAILABLE) {
                return false;
            }
            throw refused;
        }
    }

    /**
     * Throws the refusal that a new copy would meet once the superseded stream is deleted.
     *
     * @param sideMessages how many of its messages have yet to be copied to a side stream
     */
    void requireRoom(String account, StandbyForm form, StreamInfo old, StreamInfo live, long sideMessages) {
        ObjectNode mirror = form.mirrorOf(live);
        requireRoom(
                account,
                CopyRoom.toFailBack(
                        old, live, mirror, consumers(account, old, live).toCreate(), sideMessages));

        // The broker still has the superseded stream, so it is asked under another name, for the difference only.
        long more = ArchiveSetting.reserved(mirror) - Math.max(0, old.takenBytes());
        String trial = UUID.randomUUID().toString();
        mirror.put("name", trial);
        if (more > 0) {
            mirror.put("max_bytes", more);
        }
        try {
            var _ = jetStream.in(form.region()).check(account, "CREATE." + trial, mirror);
        } catch (ProblemException refused) {
            if (!passesWithDeletion(refused, more > 0)) {
                throw refused;
            }
        }
    }

    /** Throws 422 unless the account's limits leave room for all of these together. */
    void requireRoom(String account, List<CopyRoom.Need> needs) {
        JsonNode usage =
                Reservations.addTo(jetStream.call(account, "INFO", null), jetStream.streamsAsKnown(account, null));
        CopyRoom.require(usage, needs);
    }

    /** How many consumers a standby of the stream copies. */
    long consumers(String account, StreamInfo live) {
        return durables(account, live).size();
    }

    ConsumerDifference consumers(String account, StreamInfo old, StreamInfo live) {
        return ConsumerDifference.of(
                durables(account, old), durables(account, live), FailoverMetadata.promotedStateAt(live.config()));
    }

    private List<ConsumerInfo> durables(String account, StreamInfo stream) {
        return stream.consumerCount() == 0
                ? List.of()
                : jetStream.consumers(account, stream.name()).stream()
                        .filter(ConsumerInfo::isDurable)
                        .toList();
    }

    /** Gives the live stream the consumers that it never got. Throws 409 if it refuses one whose work no other does. */
    void createUncopiedConsumers(String account, StreamInfo old, StreamInfo live) {
        if (FailoverMetadata.promotedStateAt(live.config()).isEmpty()) {
            return;
        }
        long firstUncopied = FailoverMetadata.skipped(live.config())
                .map(FailoverMetadata.Skipped::first)
                .orElse(old.lastSeq() + 1);
        // A consumer without deliveries may be from an attempt that ended before its reset.
        List<ConsumerInfo> working = durables(account, live).stream()
                .filter(one -> one.json().at("/delivered/consumer_seq").asLong() > 0)
                .toList();
        ConsumerDifference difference =
                ConsumerDifference.of(durables(account, old), working, FailoverMetadata.promotedStateAt(live.config()));
        for (ConsumerInfo consumer : difference.uncopied()) {
            String names = live.name() + "." + consumer.name();
            ObjectNode request = JsonNodeFactory.instance
                    .objectNode()
                    .put("stream_name", live.name())
                    .put("action", "create")
                    .set("config", consumer.config());
            try {
                jetStream.ensure(account, "CONSUMER.CREATE." + names, request);
            } catch (ProblemException refused) {
                if (refused.code() == ErrorCode.UNAVAILABLE || !refused.params().containsKey("err_code")) {
                    throw refused;
                }
                if (refused.params().get("err_code") instanceof Integer code && CONSUMER_REPLACED.contains(code)) {
                    continue;
                }
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        "Only " + old.name() + " has the consumer " + consumer.name() + ", and " + live.name()
                                + " refuses it. " + refused.getMessage() + " Remove that cause, or create a consumer of"
                                + " that name on " + live.name() + ". Then fail back again.");
            }
            ConsumerDifference.position(consumer, firstUncopied)
                    .ifPresent(sequence -> jetStream.ensure(
                            account,
                            "CONSUMER.RESET." + names,
                            request.objectNode().put("seq", sequence)));
        }
    }

    private static boolean passesWithDeletion(ProblemException refused, boolean grows) {
        boolean restricted = refused.params().containsKey(JetStream.RESTRICTED);
        return refused.params().get("err_code") instanceof Integer code
                && (code == TOO_MANY_STREAMS || (NO_SPACE.contains(code) && !grows && !restricted));
    }

    void create(String account, StandbyForm form, StreamInfo live) {
        jetStream.in(form.region()).call(account, "STREAM.CREATE." + form.name(), form.mirrorOf(live));
        opened.fire(new StreamOpened(account, form.name(), false));
    }
}
