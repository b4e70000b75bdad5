package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/** Asks the broker whether it would take a stream's configuration. Each call returns what would be stored, or throws the refusal. */
@ApplicationScoped
class StreamChecks {
    private static final int TOO_MANY_STREAMS = 10027;
    private static final int OVERLAP = 10065;

    /** The account has no memory or storage left. */
    private static final Set<Integer> NO_SPACE = Set.of(10002, 10028, 10047);

    private final JetStream jetStream;

    StreamChecks(JetStream jetStream) {
        this.jetStream = jetStream;
    }

    /** The same checks by another API, such as that of one region. */
    StreamChecks through(JetStream api) {
        return new StreamChecks(api);
    }

    JsonNode create(String account, JsonNode config) {
        return ask(account, "CREATE.", config, config.path("name").asText());
    }

    JsonNode update(String account, JsonNode config) {
        return ask(account, "UPDATE.", config, config.path("name").asText());
    }

    /**
     * A new stream in the place of a deleted one. The broker still has the deleted one, so it is asked under another name, and a
     * refusal for something that the deleted one gives back does not count.
     */
    JsonNode replace(String account, ObjectNode config, StreamInfo deleted) {
        String name = config.path("name").asText();
        ObjectNode renamed = config.deepCopy().put("name", UUID.randomUUID().toString());
        try {
            ObjectNode checked = ask(account, "CREATE.", renamed, name).deepCopy();
            return checked.put("name", name);
        } catch (ProblemException refused) {
            if (refused.params().get("err_code") instanceof Integer code && givesBack(deleted, config, code, refused)) {
                return config;
            }
            throw refused;
        }
    }

    private static boolean givesBack(StreamInfo deleted, JsonNode wanted, int code, ProblemException refused) {
        if (NO_SPACE.contains(code)) {
            return deleted.takenBytes() >= ArchiveSetting.reserved(wanted);
        }
        // A sealed stream that 0.5 deleted has kept its subjects.
        return code == TOO_MANY_STREAMS || (code == OVERLAP && !refused.params().containsKey("streams"));
    }

    private JsonNode ask(String account, String api, JsonNode config, String ownName) {
        try {
            return jetStream.check(account, api + config.path("name").asText(), config);
        } catch (ProblemException refused) {
            if (refused.code() == ErrorCode.SUBJECT_OVERLAP) {
                nameHolders(account, ownName, config, " already");
            }
            throw refused;
        }
    }

    /** Throws a restore's refusal with the names of the streams that have taken the deleted stream's subjects. */
    void nameSuccessors(String account, JsonNode config) {
        nameHolders(account, config.path("name").asText(), config, " now. Remove it there, and then restore again");
    }

    /** Throws the broker's refusal with the names of the streams that have the subject. */
    private void nameHolders(String account, String name, JsonNode config, String ending) {
        for (JsonNode subject : config.path("subjects")) {
            List<String> holders = jetStream.streamNames(account, subject.asText()).stream()
                    .filter(holder -> !holder.equals(name))
                    .toList();
            if (!holders.isEmpty()) {
                throw ProblemException.invalidField(
                                ErrorCode.SUBJECT_OVERLAP,
                                "subjects",
                                "overlap",
                                subject.asText() + " belongs to " + String.join(", ", holders) + ending)
                        .param("err_code", OVERLAP)
                        .param("streams", holders);
            }
        }
    }
}
