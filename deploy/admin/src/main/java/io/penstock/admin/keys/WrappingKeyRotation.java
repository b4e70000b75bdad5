package io.penstock.admin.keys;

import io.penstock.admin.accountservice.AccountServiceClient;
import io.penstock.admin.accountservice.AccountServiceException;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Pause;
import java.time.Duration;
import java.util.function.Consumer;

/** Takes account-service through the rotation of its wrapping key. */
final class WrappingKeyRotation {
    /** Replicas read a changed key file every 5 s, and a dead one counts for 16 s. */
    private static final Duration WAIT_FOR_REPLICAS = Duration.ofSeconds(20);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final AccountServiceClient client;
    private final Consumer<String> out;

    WrappingKeyRotation(AccountServiceClient client, Consumer<String> out) {
        this.client = client;
        this.out = out;
    }

    void run() throws AccountServiceException {
        Slices.Result result = rewrapOnceReplicasAgree();
        String key = result.last().path("wrapping_key").asText();
        if (!result.failures().isEmpty()) {
            throw new AdminException("%d data keys cannot be wrapped with %s. Keep the old key.%s"
                    .formatted(result.failures().size(), key, result.describeFailures()));
        }
        out.accept(
                result.done() == 0
                        ? "Nothing changed: all data keys are wrapped with " + key
                                + " already. To rotate, add a new key first."
                        : "Wrapped " + result.done() + " data keys again. All are wrapped with " + key + " now.");
        out.accept("The service needs no other wrapping key. Backups made earlier still need theirs.");
    }

    private Slices.Result rewrapOnceReplicasAgree() throws AccountServiceException {
        long deadline = System.nanoTime() + WAIT_FOR_REPLICAS.toNanos();
        while (true) {
            try {
                return Slices.run(client, "/admin/keys/actions/rewrap", "rewrapped", "owner", out);
            } catch (AccountServiceException e) {
                if (!e.code().equals("replicas_differ") || System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                Pause.of(PAUSE);
            }
        }
    }
}
