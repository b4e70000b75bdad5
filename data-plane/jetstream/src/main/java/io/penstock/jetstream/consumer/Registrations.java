package io.penstock.jetstream.consumer;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.index.SortedPages;
import java.util.Iterator;
import java.util.function.BooleanSupplier;

/** A timer or a watch for each of some consumers, charged to their account. Owned by the loop. */
final class Registrations<R extends Registrations.Registration> {
    private static final int CLOSED_PER_SLICE = 1_000;

    interface Registration {
        /** The consumer's name. */
        String name();

        void close();
    }

    private final ConsumerContext context;
    private final int bytesEach;
    private SortedPages<String, R> byName = new SortedPages<>(Registration::name);

    Registrations(ConsumerContext context, int bytesEach) {
        this.context = context;
        this.bytesEach = bytesEach;
    }

    R get(String name) {
        return byName.get(name);
    }

    /** Whether a registration that calls back has not ended. */
    @SuppressWarnings("ReferenceEquality") // A later registration of the same consumer is another.
    boolean isCurrent(R registration) {
        return byName.get(registration.name()) == registration;
    }

    void add(R registration) {
        remove(registration.name());
        byName.put(registration);
        context.charge(bytesEach);
    }

    void remove(String name) {
        R removed = byName.removeKey(name);
        if (removed != null) {
            removed.close();
            context.charge(-bytesEach);
        }
    }

    /** Ends all at once; a large number is closed over the next turns. */
    void clear() {
        Iterator<R> ended = byName.iterator();
        context.charge(-(long) bytesEach * byName.size());
        byName = new SortedPages<>(Registration::name);
        BooleanSupplier step = () -> {
            for (int i = 0; i < CLOSED_PER_SLICE && ended.hasNext(); i++) {
                ended.next().close();
            }
            return ended.hasNext();
        };
        if (step.getAsBoolean()) {
            context.account().inSlices(step);
        }
    }
}
