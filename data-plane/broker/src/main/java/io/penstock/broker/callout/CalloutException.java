package io.penstock.broker.callout;

/** Why a callout admitted nobody. The service's account is told the message; the client is not. */
public final class CalloutException extends Exception {
    private static final long serialVersionUID = 1L;

    public CalloutException(String reason) {
        super(reason, null, false, false);
    }
}
