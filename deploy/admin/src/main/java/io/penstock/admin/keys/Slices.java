package io.penstock.admin.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.accountservice.AccountServiceClient;
import io.penstock.admin.accountservice.AccountServiceException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Calls a route that works in slices until it has reached the end. */
final class Slices {
    private static final int SLICES_BETWEEN_REPORTS = 25;
    private static final int FAILURES_SHOWN = 20;

    private Slices() {}

    /** @param failures one line each */
    record Result(long done, List<String> failures, JsonNode last) {
        String describeFailures() {
            return failures.stream()
                    .limit(FAILURES_SHOWN)
                    .map(line -> "\n  " + line)
                    .collect(Collectors.joining());
        }
    }

    /**
     * @param counted the answer's field that counts what was done
     * @param failedId the field that names a failed item
     */
    static Result run(
            AccountServiceClient client, String path, String counted, String failedId, Consumer<String> progress)
            throws AccountServiceException {
        long done = 0;
        List<String> failures = new ArrayList<>();
        String after = "";
        for (int slices = 1; ; slices++) {
            JsonNode slice = client.post(path, Map.of("after", after));
            done += slice.path(counted).asLong();
            slice.path("failed")
                    .forEach(one -> failures.add(one.path(failedId).asText() + ": "
                            + one.path("error").asText()));
            after = slice.path("next_after").textValue();
            if (after == null) {
                return new Result(done, failures, slice);
            }
            if (slices % SLICES_BETWEEN_REPORTS == 0) {
                progress.accept("  " + done + " " + counted + " so far");
            }
        }
    }
}
