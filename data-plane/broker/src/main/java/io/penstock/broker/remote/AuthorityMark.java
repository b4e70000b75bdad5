package io.penstock.broker.remote;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.QueueRelay;

/**
 * Carries a message's authority over routes and gateways as the name of a queue group, which older nodes ignore. The name is
 * NUL, {@code %} and a letter for the authority, in upper case if the reply subject is untrusted. A message without a mark is a
 * command.
 */
final class AuthorityMark {
    /** The length of a mark with the blank after it. */
    static final int BYTES = 4;

    private AuthorityMark() {}

    static boolean isNeeded(Envelope message) {
        return message.authority() != Authority.COMMAND || message.hasUntrustedReply();
    }

    static void write(Envelope message, byte[] out, int at) {
        char letter = switch (message.authority()) {
            case REPLY -> 'r';
            case DATA -> 'd';
            case FOREIGN_ACK -> 'a';
            case COMMAND -> 'c';
        };
        out[at] = QueueRelay.MARK;
        out[at + 1] = '%';
        out[at + 2] = (byte) (message.hasUntrustedReply() ? Character.toUpperCase(letter) : letter);
        out[at + 3] = ' ';
    }

    /** Applies a name to the message if it is a mark, and returns whether it is one. */
    static boolean read(byte[] bytes, int offset, int length, Envelope message) {
        if (length != BYTES - 1 || bytes[offset] != QueueRelay.MARK || bytes[offset + 1] != '%') {
            return false;
        }
        char letter = (char) bytes[offset + 2];
        message.setAuthority(
                switch (Character.toLowerCase(letter)) {
                    case 'c' -> Authority.COMMAND;
                    case 'a' -> Authority.FOREIGN_ACK;
                    case 'd' -> Authority.DATA;
                    default -> Authority.REPLY;
                });
        message.setUntrustedReply(Character.isUpperCase(letter));
        return true;
    }
}
