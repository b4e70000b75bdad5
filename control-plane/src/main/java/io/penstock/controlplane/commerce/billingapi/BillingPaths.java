package io.penstock.controlplane.commerce.billingapi;

import io.penstock.support.problem.ProblemException;
import java.util.Arrays;
import java.util.regex.Pattern;

/** Builds the paths of billing's API. An id from a request can only ever fill one segment. */
public final class BillingPaths {
    private static final Pattern SEGMENT = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    private BillingPaths() {}

    /** Answers 404 if a segment holds anything but letters, digits, '_' and '-'. */
    public static String of(String... segments) {
        if (!Arrays.stream(segments).allMatch(BillingPaths::isSegment)) {
            throw ProblemException.notFound();
        }
        return "/" + String.join("/", segments);
    }

    static boolean isSegment(String text) {
        return SEGMENT.matcher(text).matches();
    }
}
