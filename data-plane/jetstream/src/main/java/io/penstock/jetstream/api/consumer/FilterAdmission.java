package io.penstock.jetstream.api.consumer;

import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.index.FilterIndex;
import io.penstock.jetstream.state.index.LayoutBound;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.RetentionPolicy;

/** Bounds the work that a consumer's filters cause together with those of the stream's other consumers. */
final class FilterAdmission {
    /** Every replica of a work queue makes these comparisons in one turn. */
    private static final int COMPARISONS = 200_000;

    private FilterAdmission() {}

    /** Only the leader checks this, before it proposes the consumer. See {@link LayoutBound#admit}; a refusal is thrown. */
    static Runnable admit(StreamLeader stream, String name, ConsumerConfig config) {
        SubjectFilter filter = ConsumerState.filterOf(config);
        checkComparisons(stream, stream.machine().consumer(name), filter);
        Runnable applied = stream.ledConsumers()
                .layouts()
                .admit(stream.machine().consumerTable().byFilter().layouts(), filter.patterns());
        if (applied == null) {
            throw JsError.CONSUMER_CREATE.raise(stream.ledConsumers().layouts().refusal());
        }
        return applied;
    }

    /** The filters that are proposed and not yet applied count too. Unchanged filters pass. */
    private static void checkComparisons(StreamLeader stream, ConsumerState existing, SubjectFilter filter) {
        if (filter.isAll() || (existing != null && existing.filter().patterns().equals(filter.patterns()))) {
            return;
        }
        FilterIndex<ConsumerState> others = stream.machine().consumerTable().byFilter();
        if (stream.machine().config().retention() == RetentionPolicy.WORKQUEUE
                && others.overlapCost(filter, stream.ledConsumers().layouts().coming()) > COMPARISONS) {
            throw JsError.CONSUMER_CREATE.raise("too many comparisons with the filters of the work queue's consumers,"
                    + " maximum allowed is " + COMPARISONS + ": use fewer filters or the same positions of wildcards");
        }
    }
}
