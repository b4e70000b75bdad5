package io.penstock.movein.move;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.movein.plan.Amounts;
import io.penstock.movein.plan.BackedUpConsumers;
import io.penstock.movein.plan.ConsumerMove;
import io.penstock.movein.server.MoveException;
import io.penstock.movein.server.RefusedException;
import io.penstock.movein.server.Server;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out which messages above their ack floors a stream's consumers have not finished, so that the others do not come
 * again. Arguments are the infos of the origin's consumers.
 */
final class UnfinishedJobs {
    /** The most that the target takes for one consumer. */
    private static final int MAX_JOBS = 10_000;

    /** A consumer at one moment. */
    private record Moment(String name, String created, long delivered, long pending) {
        static Moment of(JsonNode consumer) {
            return new Moment(
                    consumer.path("name").asText(),
                    consumer.path("created").asText(),
                    consumer.at("/delivered/stream_seq").asLong(),
                    consumer.path("num_ack_pending").asLong());
        }
    }

    private final Server origin;
    private final String stream;

    /** A list is empty if the origin's backup does not tell it. */
    private final Map<Moment, List<Long>> known = new HashMap<>();

    UnfinishedJobs(Server origin, String stream) {
        this.origin = origin;
        this.stream = stream;
    }

    /** Takes a backup if a consumer needs it and has changed since the last. */
    void read(List<JsonNode> consumers) {
        List<Moment> wanted = consumers.stream()
                .filter(UnfinishedJobs::mayHaveFinishedSome)
                .map(Moment::of)
                .filter(moment -> !known.containsKey(moment))
                .toList();
        Map<String, BackedUpConsumers.State> states = wanted.isEmpty() ? Map.of() : backUp();
        for (Moment moment : wanted) {
            BackedUpConsumers.State state = states.get(moment.name);
            // A replica that lags may lack acknowledgements, which loses nothing. It must not lack deliveries.
            boolean fits = state != null
                    && state.delivered() == moment.delivered
                    && state.pending().size() <= MAX_JOBS;
            known.put(moment, fits ? state.pending() : List.of());
        }
    }

    private Map<String, BackedUpConsumers.State> backUp() {
        try (BackupInput in = new BackupInput(origin, stream)) {
            var _ = in.begin();
            return BackedUpConsumers.read(in);
        } catch (RefusedException _) {
            // A stream in memory has no backup.
            return Map.of();
        } catch (IOException | NumberFormatException e) {
            throw new MoveException(stream + ": cannot read the consumers in the origin's backup: " + e, e);
        }
    }

    private static boolean mayHaveFinishedSome(JsonNode consumer) {
        Moment moment = Moment.of(consumer);
        return moment.pending > 0
                && consumer.at("/config/ack_policy").asText().equals("explicit")
                && moment.delivered - ConsumerMove.floor(consumer) > moment.pending
                && consumer.at("/delivered/consumer_seq").asLong() > moment.pending;
    }

    /** Rising; empty if the consumer is to go on behind its ack floor. */
    List<Long> of(JsonNode consumer) {
        return known.getOrDefault(Moment.of(consumer), List.of());
    }

    /** Fails if a consumer would get finished messages again. */
    void requireKnown(List<JsonNode> consumers) {
        for (JsonNode consumer : consumers) {
            if (mayHaveFinishedSome(consumer) && of(consumer).isEmpty() && hasFinishedSome(consumer)) {
                Moment moment = Moment.of(consumer);
                throw new MoveException(
                        ("%s > %s: it waits for %s above sequence %d, and the origin does not tell which."
                                        + " The finished ones up to %d would come again. Let its workers finish or terminate"
                                        + " them, or pass --allow-repeats")
                                .formatted(
                                        stream,
                                        moment.name,
                                        Amounts.count(moment.pending, "acknowledgement"),
                                        ConsumerMove.floor(consumer),
                                        moment.delivered));
            }
        }
    }

    /** Whether more of its messages lie above the floor than are pending. */
    private boolean hasFinishedSome(JsonNode consumer) {
        Moment moment = Moment.of(consumer);
        long count = 0;
        for (String filter : ConsumerMove.filters(consumer)) {
            long sequence = ConsumerMove.floor(consumer);
            while (count <= moment.pending && sequence < moment.delivered) {
                sequence = origin.messageFrom(stream, filter, sequence + 1)
                        .path("seq")
                        .asLong(Long.MAX_VALUE);
                count += sequence <= moment.delivered ? 1 : 0;
            }
        }
        return count > moment.pending;
    }
}
