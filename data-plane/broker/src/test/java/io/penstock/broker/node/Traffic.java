package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.function.BooleanSupplier;

/** Writes and checks numbered messages whose every byte follows from their number. */
final class Traffic {

    private Traffic() {}

    static String payload(int number, int size) {
        String pattern = Integer.toString(number) + (char) ('a' + number % 26) + "\r\n";
        return pattern.repeat(size / pattern.length() + 1).substring(0, size);
    }

    static String publish(String subject, int number, int size) {
        return "PUB " + subject + " " + size + "\r\n" + payload(number, size) + "\r\n";
    }

    /** Checks that the text begins with whole messages from number 0 on, and returns what follows them. */
    static String afterMessages(String text, String subject, int size) {
        String head = "MSG " + subject + " 1 " + size + "\r\n";
        int at = 0;
        for (int number = 0; text.startsWith("MSG", at) || text.startsWith("PING\r\n", at); ) {
            String expected = text.charAt(at) == 'P' ? "PING\r\n" : head + payload(number++, size) + "\r\n";
            assertThat(text.startsWith(expected, at))
                    .as("message %d is whole", number)
                    .isTrue();
            at += expected.length();
        }
        assertThat(at).as("bytes of messages").isGreaterThan(size);
        return text.substring(at);
    }

    /** Publishes until a condition holds. */
    static void flood(RawClient publisher, String subject, int size, BooleanSupplier until) throws IOException {
        for (int number = 0; !until.getAsBoolean(); number++) {
            assertThat((long) number * size).as("bytes published").isLessThan(2L << 30);
            publisher.send(publish(subject, number, size));
        }
    }
}
