package io.penstock.controlplane.commerce.billingapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.support.problem.ProblemException;
import java.util.Map;

/**
 * A change that billing makes.
 *
 * @param action its name in the audit log
 * @param form the checked request body, or null
 * @param details what the tenant's audit log shows of it
 */
public record Change(String method, String path, String action, Object form, Map<String, ?> details) {
    /** A change without a body. */
    public Change(String method, String path, String action) {
        this(method, path, action, null, Map.of());
    }

    /** Records how a change ended. */
    public interface Recorder {
        void succeeded(JsonNode answer);

        /** With a status of 500 or more, billing may have made the change all the same. */
        void failed(ProblemException problem);
    }
}
