package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.ack.AckSubject;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the messages that an earlier leader delivered just before it was lost, from an ack for the last of them. */
final class UnloggedDeliveries {
    private static final Logger LOG = LoggerFactory.getLogger(UnloggedDeliveries.class);

    /** One ack recovers at most so many deliveries. */
    private static final int MOST_RECOVERED = 256;

    private UnloggedDeliveries() {}

    /** The new messages up to that of an ack. Empty unless the ack's time and consumer sequence fit them. */
    static List<Long> upTo(AckSubject ack, ConsumerState live, StreamStore store, PendingCount undelivered) {
        SubjectFilter filter = live.filter();
        // The ack may be for a deleted consumer of this name, so no other message may use up its only delivery.
        int limit = live.config().maxDeliver() == 1 ? 1 : MOST_RECOVERED;
        long most = Math.min(ack.consumerSequence() - live.deliveredConsumer(), limit);
        long last = ack.streamSequence();
        long from = live.nextSequence();
        List<Long> found = new ArrayList<>();
        try {
            if (from > last || Scans.sliceEnd(store, filter, from, new Allowance(MOST_RECOVERED)) < last) {
                return List.of();
            }
            while (found.size() < most) {
                long next = store.nextSequence(filter, from, last);
                if (next == 0) {
                    break;
                }
                if (!undelivered.hides(live, next)) {
                    found.add(next);
                }
                if (next == last) {
                    return ack.hasTime(store.timestampOf(last)) ? found : List.of();
                }
                from = next + 1;
            }
        } catch (StorageException | NotCachedException e) {
            LOG.debug("consumer {}.{} cannot check an ack: {}", ack.stream(), ack.consumer(), e.getMessage());
        }
        return List.of();
    }
}
