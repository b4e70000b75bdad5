package io.penstock.statement;

/**
 * Who asks for what, as the calling service signed it.
 *
 * @param subject principal id of whoever started it
 * @param action name of the action
 * @param requestId id of the request
 */
public record Statement(String subject, String action, String requestId) {
    /** What account-service does by itself. */
    public static final Statement SELF = new Statement("account-service", "system", "-");
}
