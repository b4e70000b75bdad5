package io.penstock.controlplane.delivery.deadletter;

import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.streams.stream.Messages;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Recognises dead letters by their headers. A null component matches all. Pure. */
record DeadLetterFilter(String stream, List<String> formerNames, String consumer, String reason) {
    private static final String HEADER = "Penstock-Dead-";

    /** The message as a dead letter; empty when it is none or does not match. */
    Optional<DeadLetterResource.DeadLetter> apply(String deadLetterStream, Messages.Message message) {
        DeadLetterResource.DeadLetter letter = new DeadLetterResource.DeadLetter(
                deadLetterStream,
                message.seq(),
                message.time(),
                message.subject(),
                text(message, "Reason"),
                message.header(HEADER + "Detail"),
                number(message, "Deliveries"),
                text(message, "Stream"),
                text(message, "Consumer"),
                text(message, "Subject"),
                Long.toString(number(message, "Sequence")),
                message.headersWithout(HEADER),
                message.size(),
                message.payload());
        boolean wanted = !letter.reason().isEmpty()
                && (matches(stream, letter.stream()) || formerNames.contains(letter.stream()))
                && matches(consumer, letter.consumer())
                && matches(reason, letter.reason());
        return wanted ? Optional.of(letter) : Optional.empty();
    }

    /** Whether it names one consumer by names that the broker can have. */
    boolean isOfOneConsumer() {
        return stream != null && consumer != null && Names.isBrokerName(stream) && Names.isBrokerName(consumer);
    }

    private static boolean matches(String wanted, String found) {
        return wanted == null || wanted.equals(found);
    }

    private static String text(Messages.Message message, String name) {
        return Objects.requireNonNullElse(message.header(HEADER + name), "");
    }

    /** Any publisher can write these headers, so they may hold anything. */
    private static long number(Messages.Message message, String name) {
        String text = text(message, name);
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }
}
