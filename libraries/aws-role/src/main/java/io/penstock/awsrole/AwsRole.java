package io.penstock.awsrole;

import java.util.Locale;

/** Where short-lived keys come from. There is no default, so nothing asks a metadata address unless an operator says so. */
public enum AwsRole {
    /** The web identity or the container endpoint that the {@code AWS_*} variables name. */
    ENVIRONMENT,
    /** The EC2 instance metadata service. */
    INSTANCE;

    /** @throws IllegalArgumentException with a message that continues the setting's name */
    public static AwsRole parse(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "environment" -> ENVIRONMENT;
            case "instance" -> INSTANCE;
            default -> throw new IllegalArgumentException("must be \"environment\" or \"instance\"");
        };
    }
}
