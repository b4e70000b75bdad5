package io.penstock.controlplane.platform.web;

import java.util.regex.Pattern;

/** Recognises the routes of the schema registry, which follow the conventions of Confluent's clients. */
public final class RegistryPaths {
    public static final String BASE = "/v1/accounts/{account}/schema-registry";

    /** The parameter of a problem that holds Confluent's error code. */
    public static final String ERROR_CODE = "error_code";

    private static final String PREFIX = BASE.replace("{account}", "[^/]+");
    private static final Pattern ANY = Pattern.compile(PREFIX + "(?:/.*)?");
    private static final Pattern QUESTION = Pattern.compile(PREFIX + "/(?:subjects/[^/]+|compatibility/.*)");

    private RegistryPaths() {}

    public static boolean contains(String path) {
        return ANY.matcher(path).matches();
    }

    /** Look-ups and compatibility checks use POST, but change nothing. */
    static boolean reads(String method, String path) {
        return "POST".equals(method) ? QUESTION.matcher(path).matches() : "GET".equals(method) && contains(path);
    }
}
