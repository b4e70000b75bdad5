package io.penstock.accountservice.custody;

/** The key service does not answer or refuses this service. The keys themselves may be intact. */
public final class VaultAwayException extends VaultException {
    private static final long serialVersionUID = 1L;

    VaultAwayException(String message, Throwable cause) {
        super(message, cause);
    }
}
