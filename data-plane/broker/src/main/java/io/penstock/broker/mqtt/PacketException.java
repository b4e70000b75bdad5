package io.penstock.broker.mqtt;

/** A packet is unacceptable, and its connection must close. */
final class PacketException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    PacketException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    static void require(boolean condition, String violation) {
        if (!condition) {
            throw new PacketException(Reason.PROTOCOL_ERROR, violation);
        }
    }

    Refusal refusal() {
        return new Refusal(reason, getMessage());
    }
}
