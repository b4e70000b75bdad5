package io.penstock.controlplane.tenants.access;

import io.penstock.support.problem.ProblemException;

/** What a removal does with the applications' secrets that the person was shown. */
public enum SecretsChoice {
    REVOKE,
    KEEP,
    /** The removal is refused if there are any. */
    UNSTATED;

    public static final String DOC = "Whether to revoke or keep the working credentials, NATS passwords and tokens of "
            + "service accounts that the person was shown. Required while there are any: 409 secrets_undecided.";

    /** Reads the parameter {@code secrets}, which may be null. */
    public static SecretsChoice of(String given) {
        return switch (given) {
            case null -> UNSTATED;
            case "revoke" -> REVOKE;
            case "keep" -> KEEP;
            default -> throw ProblemException.invalid("secrets", "enum", "revoke or keep");
        };
    }
}
