package io.penstock.admin.keys;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.accountservice.AccountServiceClient;
import io.penstock.admin.accountservice.AccountServiceException;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Pause;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** Takes account-service through the rotation of the operator's signing key. The service keeps the state. */
final class SigningKeyRotation {
    private static final String SIGNING = "/admin/keys/signing";

    /** An account that a tenant is changing may be unconfirmed for a moment. */
    private static final int PASSES = 5;

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final AccountServiceClient client;
    private final Consumer<String> out;

    SigningKeyRotation(AccountServiceClient client, Consumer<String> out) {
        this.client = client;
        this.out = out;
    }

    void run(boolean force) throws AccountServiceException {
        JsonNode state = client.get(SIGNING);
        String old = state.path("previous").textValue();
        if (old == null) {
            old = state.path("active").asText();
            state = client.post(SIGNING + "/actions/switch", Map.of("public_key", old));
            out.accept("Switched from " + old + " to " + state.path("active").asText() + ".");
        } else {
            out.accept("Continuing the rotation from " + old + " to "
                    + state.path("active").asText() + ".");
        }
        int pass = 1;
        while (!signAndRetire(old, pass == PASSES, force)) {
            pass++;
            Pause.of(PAUSE);
        }
        out.accept("Retired " + old + " and made a new standby key.");
        out.accept(
                "Nodes trust the retired key until they have the new operator.conf: run trust fetch for each, and reload it.");
    }

    /** Returns whether the old key is retired; the last pass throws instead of returning false. */
    private boolean signAndRetire(String old, boolean last, boolean force) throws AccountServiceException {
        Slices.Result result = Slices.run(client, SIGNING + "/actions/sign-accounts", "signed", "account_id", out);
        out.accept("Signed and pushed " + result.done() + " accounts." + (last ? result.describeFailures() : ""));
        try {
            client.post(SIGNING + "/actions/retire", Map.of("public_key", old, "force", last && force));
            return true;
        } catch (AccountServiceException e) {
            if (e.status() != 409) {
                throw e;
            }
            if (last) {
                throw new AdminException(
                        e.getMessage() + ". Both keys stay valid. Run the command again to finish.", e);
            }
            return false;
        }
    }
}
