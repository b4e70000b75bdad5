package io.penstock.billing.payment.provider;

/** The provider refused a call or did not answer it. */
public final class ProviderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ProviderException(String message) {
        super(message);
    }
}
