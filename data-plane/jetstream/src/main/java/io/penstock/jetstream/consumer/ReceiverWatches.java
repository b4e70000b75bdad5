package io.penstock.jetstream.consumer;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.state.consumer.ConsumerState;
import java.util.function.Consumer;

/** Watches the delivery subjects of one stream's idle push consumers for a subscriber. Owned by the loop. */
final class ReceiverWatches {
    /** With the broker's share. */
    private static final int BYTES = 256;

    private final class Watch implements Registrations.Registration, InternalClient.InterestWatcher {
        private final String name;
        private InternalSubscription subscription;

        Watch(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public void close() {
            subscription.close();
        }

        /** Any thread. */
        @Override
        public void onInterest(boolean present) {
            if (present) {
                context.loop().execute(() -> {
                    if (watches.isCurrent(this)) {
                        subscribed.accept(name);
                    }
                });
            }
        }
    }

    private final ConsumerContext context;
    private final Consumer<String> subscribed;
    private final Registrations<Watch> watches;

    /** @param subscribed is told the name of a consumer that has a subscriber now */
    ReceiverWatches(ConsumerContext context, Consumer<String> subscribed) {
        this.context = context;
        this.subscribed = subscribed;
        this.watches = new Registrations<>(context, BYTES);
    }

    /** Does nothing for a pull consumer. */
    void add(ConsumerState consumer) {
        String subject = consumer.config().deliverSubject();
        if (!subject.isEmpty()) {
            Watch watch = new Watch(consumer.name());
            watch.subscription = context.account().watchReceivers(consumer.config(), watch);
            watches.add(watch);
        }
    }

    void remove(String name) {
        watches.remove(name);
    }

    void clear() {
        watches.clear();
    }
}
