package io.penstock.billing.web;

import jakarta.ws.rs.core.Response;
import java.util.Arrays;
import java.util.Map;

/** Strong entity tags from a row's version. */
public final class Etags {
    private Etags() {}

    public static String of(long version) {
        return "\"v" + version + "\"";
    }

    public static Response answer(Object body, String etag) {
        return Response.ok(body).header("ETag", etag).build();
    }

    /** Fails with 412 when {@code ifMatch} is given and does not name the current tag. */
    public static void check(String ifMatch, String current) {
        boolean holds = ifMatch == null
                || ifMatch.isBlank()
                || Arrays.stream(ifMatch.split(","))
                        .map(String::strip)
                        .anyMatch(tag -> tag.equals("*") || tag.equals(current));
        if (!holds) {
            throw Problem.of(
                    412,
                    "version_mismatch",
                    "It was changed since you read it. Read it again and repeat.",
                    Map.of("current_etag", current));
        }
    }
}
