package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.support.problem.ProblemException;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.validation.constraints.Pattern;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Purges messages of a stream, and counts first what a purge would take. */
@ApplicationScoped
public class Purges {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final JetStream jetStream;
    private final StreamSubjects subjects;
    private final BrokerAudit audit;

    Purges(JetStream jetStream, StreamSubjects subjects, BrokerAudit audit) {
        this.jetStream = jetStream;
        this.subjects = subjects;
        this.audit = audit;
    }

    /** What to purge; nothing given means everything. */
    @Schema(input = true)
    public record PurgeRequest(
            @Doc("Only messages of these subjects; wildcards allowed.")
            String subject,

            @Doc(value = "Purge messages before this sequence.", format = "uint64")
            @Pattern(regexp = "\\d{1,20}", message = "a sequence as a string of digits")
            String seq,

            @Doc(value = "Keep so many of the newest messages.", format = "uint64")
            @Pattern(regexp = "\\d{1,20}", message = "a count as a string of digits")
            String keep) {}

    /** What would go; null where the broker cannot tell. */
    @Schema
    public record WouldPurge(
            @Nullable @Doc(value = "Null where the broker cannot tell.", format = "uint64")
            String messages,

            @Nullable @Doc("Null when only a part is purged: the broker does not tell.")
            Long bytes) {}

    static void check(PurgeRequest form) {
        if (form.seq() != null && form.keep() != null) {
            throw ProblemException.invalid("keep", "exclusive", "give `seq` or `keep`, not both");
        }
        requireInRange("seq", form.seq());
        requireInRange("keep", form.keep());
    }

    private static void requireInRange(String field, String digits) {
        if (digits != null && new BigInteger(digits).bitLength() >= Long.SIZE) {
            throw ProblemException.invalid(field, "range", "at most " + Long.MAX_VALUE);
        }
    }

    String purge(String account, String stream, PurgeRequest form) {
        ObjectNode body = NODES.objectNode();
        Map<String, Object> details = new LinkedHashMap<>();
        if (form.subject() != null) {
            body.put("filter", form.subject());
            details.put("subject", form.subject());
        }
        if (form.seq() != null) {
            body.put("seq", new java.math.BigInteger(form.seq()));
            details.put("seq", form.seq());
        }
        if (form.keep() != null) {
            body.put("keep", new java.math.BigInteger(form.keep()));
            details.put("keep", form.keep());
        }
        JsonNode answer = audit.around(
                account,
                "stream.purged",
                StreamKind.STREAM.path(account, stream),
                details,
                () -> jetStream.call(account, "STREAM.PURGE." + stream, body));
        return answer.path("purged").asText("0");
    }

    WouldPurge count(String account, String stream, PurgeRequest form) {
        ObjectNode query = NODES.objectNode();
        if (form.seq() != null) {
            query.put("deleted_details", true);
        }
        StreamInfo info = jetStream.stream(account, stream, query);
        StreamForms.requireAllowed(info, "deny_purge");
        if (form.subject() != null) {
            if (form.seq() != null) {
                return new WouldPurge(null, null);
            }
            OptionalLong matching = subjects.sum(
                    new StreamSubjects.Query(account, stream, form.subject()), StreamSubjects.Subject::messages);
            return new WouldPurge(matching.isEmpty() ? null : Long.toString(kept(matching.getAsLong(), form)), null);
        }
        if (form.seq() != null) {
            return new WouldPurge(Long.toString(before(info, Long.parseUnsignedLong(form.seq()))), null);
        }
        long messages = info.messages();
        long purged = kept(messages, form);
        return new WouldPurge(Long.toString(purged), purged == messages ? info.bytes() : null);
    }

    private static long kept(long messages, PurgeRequest form) {
        return form.keep() == null ? messages : Math.max(0, messages - Long.parseUnsignedLong(form.keep()));
    }

    static long before(StreamInfo info, long seq) {
        long first = info.firstSeq();
        if (seq <= first || info.messages() == 0) {
            return 0;
        }
        if (seq > info.lastSeq()) {
            return info.messages();
        }
        long deleted = 0;
        for (JsonNode gap : info.state().path("deleted")) {
            deleted += gap.asLong() < seq ? 1 : 0;
        }
        return info.usedBelow(seq) - deleted;
    }
}
