package io.penstock.controlplane.testing;

import io.penstock.support.problem.ProblemException;
import java.util.stream.Collectors;

/** Lets one table hold both accepted and refused input. */
public final class Refusals {
    private Refusals() {}

    /** The fields that the call refuses, or its error code if it names none. Null if it refuses nothing. */
    public static String refusal(Runnable call) {
        try {
            call.run();
            return null;
        } catch (ProblemException refused) {
            return refused.invalidParameters().isEmpty()
                    ? refused.code().toString()
                    : refused.invalidParameters().stream()
                            .map(ProblemException.InvalidParameter::field)
                            .distinct()
                            .collect(Collectors.joining(" "));
        }
    }
}
