package io.penstock.controlplane.clients.command;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.support.problem.ProblemException;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * What a change would do. `affected` has only what applies: streams, messages (a string), bytes, users and so on. `restorableUntil` is
 * null when nothing is deleted or the deletion is final.
 */
public record DryRun(
        boolean valid, JsonNode changes, Map<String, Object> affected, List<String> warnings, Instant restorableUntil) {

    /** A dry run of something that is no object: an action. */
    public static DryRun action(Map<String, Object> affected, String... warnings) {
        return new DryRun(true, JsonNodeFactory.instance.arrayNode(), affected, List.of(warnings), null);
    }

    /** For dry runs, which do not reach the same check in account-service. The key may be null. */
    public static void requireKey(KeyType type, String field, String publicKey) {
        if (publicKey != null && !NKeys.isPublicKey(type, publicKey)) {
            throw ProblemException.invalid(field, "checksum", "the key's checksum is wrong; copy it again");
        }
    }
}
