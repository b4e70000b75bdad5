package io.penstock.controlplane.streams.stream;

import jakarta.enterprise.event.Event;
import java.util.function.Supplier;

/**
 * The CDI event after a stream was created, restored or promoted. It is fired outside a transaction.
 * A promotion also fires it beforehand, while the mirror still names its origin and takes no publishes.
 *
 * @param awaited whether observers may delay the caller until they have set the stream up
 */
public record StreamOpened(String account, String stream, boolean awaited) {
    /** Runs a promotion, and fires the event before it and after it has succeeded. */
    public static <T> T aroundPromotion(
            Event<StreamOpened> opened, String account, String stream, Supplier<T> promotion) {
        StreamOpened event = new StreamOpened(account, stream, true);
        opened.fire(event);
        T result = promotion.get();
        opened.fire(event);
        return result;
    }
}
