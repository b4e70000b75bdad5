package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/** What a worker's node tells the consumer's leader about a held message, as the body of an ack. */
public sealed interface HoldAck {
    /** That of the delivery's {@link HoldMark}. The ack subject alone can repeat after a reset. */
    long generation();

    /**
     * The worker still has the message. The leader answers if the consumer's hold is above the bound.
     *
     * @param ageNanos the time since the delivery, or since the worker's own last progress ack
     * @param boundNanos the age at which the node will return the message
     */
    record Progress(long generation, long ageNanos, long boundNanos) implements HoldAck {
        byte[] body() {
            return ("+HOLD " + generation + " " + ageNanos + " " + boundNanos).getBytes(ISO_8859_1);
        }

        /** The leader's answer, or null if the node's bound covers this hold. */
        public byte[] answer(long holdNanos) {
            return holdNanos > boundNanos ? Long.toString(holdNanos).getBytes(ISO_8859_1) : null;
        }

        /** The hold in an {@link #answer}; 0 for any other text. */
        public static long raisedHold(String answer) {
            return answer.matches("\\d{1,18}") ? Long.parseLong(answer) : 0;
        }
    }

    /** How far a returned message came. */
    enum Stage {
        /** It never reached the worker. */
        UNSENT,
        /** It was behind an unanswered one. Only a worker that runs jobs in parallel has begun it. */
        PREFETCHED,
        BEGUN
    }

    /** The worker is gone, or its time is up. */
    record Return(long generation, Stage stage) implements HoldAck {
        /** Returns a pulled message that has no hold, and so no generation. */
        public static final Return UNHELD = new Return(0, Stage.UNSENT);

        public byte[] body() {
            return ("-HOLD " + generation + " " + stage).getBytes(ISO_8859_1);
        }
    }

    /** Somebody on that node listens, but none got the message. A subscriber on another node may have it. */
    record Withheld() implements HoldAck {
        private static final String TEXT = "-HOLD WITHHELD";

        @Override
        public long generation() {
            return 0;
        }

        public static byte[] body() {
            return TEXT.getBytes(ISO_8859_1);
        }
    }

    /** Returns null for any other text. */
    static HoldAck parse(String text) {
        if (text.equals(Withheld.TEXT)) {
            return new Withheld();
        }
        String[] words = text.split(" ", 5);
        try {
            if (words.length == 4 && words[0].equals("+HOLD")) {
                return new Progress(
                        Long.parseLong(words[1]), Math.max(0, Long.parseLong(words[2])), Long.parseLong(words[3]));
            }
            return words.length == 3 && words[0].equals("-HOLD")
                    ? new Return(Long.parseLong(words[1]), Stage.valueOf(words[2]))
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
