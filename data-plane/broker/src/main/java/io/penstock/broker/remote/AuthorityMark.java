package io.penstock.broker.remote;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.QueueRelay;

/**
 * Carries a message's authority over routes and gateways as the name of a queue group. The name is
 * NUL, {@code %} and a letter for the authority, in upper case if the reply subject is untrusted. A {@link Recipient} may follow that of a reply.
 * A message without a mark is a command.
 */
final class AuthorityMark {
    /** The length of a mark without a recipient. */
    private static final int BYTES = 3;

    private AuthorityMark() {}

    static boolean isNeeded(Envelope message) {
        return message.authority() != Authority.COMMAND || message.hasUntrustedReply();
    }

    /** The length of the mark with the blank after it. */
    static int length(Envelope message) {
        return BYTES + 1 + (message.recipient() == Recipient.ANY ? 0 : Long.BYTES);
    }

    static void write(Envelope message, byte[] out, int at) {
        char letter = switch (message.authority()) {
            case REPLY -> 'r';
            case COPY -> 'm';
            case DATA -> 'd';
            case FOREIGN_ACK -> 'a';
            case COMMAND -> 'c';
        };
        out[at] = QueueRelay.MARK;
        out[at + 1] = '%';
        out[at + 2] = (byte) (message.hasUntrustedReply() ? Character.toUpperCase(letter) : letter);
        int blank = at + length(message) - 1;
        for (int i = at + BYTES; i < blank; i++) {
            out[i] = (byte) (message.recipient() >>> (Byte.SIZE * (blank - 1 - i)));
        }
        out[blank] = ' ';
    }

    /** Applies a name to the message if it is a mark, and returns whether it is one. */
    static boolean read(byte[] bytes, int offset, int length, Envelope message) {
        if ((length != BYTES && length != BYTES + Long.BYTES)
                || bytes[offset] != QueueRelay.MARK
                || bytes[offset + 1] != '%') {
            return false;
        }
        char letter = (char) bytes[offset + 2];
        long recipient = Recipient.ANY;
        if (length > BYTES && Character.toLowerCase(letter) != 'r') {
            // This is the relay mark of a node whose name begins with an escape.
            return false;
        }
        for (int i = BYTES; i < length; i++) {
            recipient = (recipient << Byte.SIZE) | (bytes[offset + i] & 0xff);
        }
        message.setRecipient(recipient);
        message.setAuthority(
                switch (Character.toLowerCase(letter)) {
                    case 'c' -> Authority.COMMAND;
                    case 'a' -> Authority.FOREIGN_ACK;
                    case 'm' -> Authority.COPY;
                    case 'd' -> Authority.DATA;
                    default -> Authority.REPLY;
                });
        message.setUntrustedReply(Character.isUpperCase(letter));
        return true;
    }
}
