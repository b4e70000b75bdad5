package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.protocol.jetstream.ConsumerAction;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.time.Instant;
import java.util.List;

/** The bodies of requests that are not configurations. */
public final class Requests {
    private Requests() {}

    public record Paged(@JsonProperty("offset") int offset) {}

    public record StreamsPaged(
            @JsonProperty("offset") int offset,
            @JsonProperty("subject") String subject) {}

    public record StreamInfoRequest(
            @JsonProperty("offset") int offset,
            @JsonProperty("deleted_details") boolean deletedDetails,
            @JsonProperty("subjects_filter") String subjectsFilter) {
        public boolean wantsSubjects() {
            return subjectsFilter != null && !subjectsFilter.isEmpty();
        }
    }

    public record Purge(
            @JsonProperty("seq") long seq,
            @JsonProperty("filter") String filter,
            @JsonProperty("keep") long keep) {}

    public record MessageDelete(
            @JsonProperty("seq") long seq,
            @JsonProperty("no_erase") boolean noErase) {}

    public record ConsumerCreate(
            @JsonProperty("stream_name") String streamName,
            @JsonProperty("config") ConsumerConfig config,
            @JsonProperty("action") ConsumerAction action,
            @JsonProperty("pedantic") boolean pedantic) {}

    public record Pause(@JsonProperty("pause_until") Instant pauseUntil) {}

    public record Unpin(@JsonProperty("group") String group) {}

    /** @param limit null for the default */
    public record ConsumerStatusPage(
            @JsonProperty("after") String after,
            @JsonProperty("limit") Integer limit) {}

    public record RedriveRequest(
            @JsonProperty("sequences") List<Long> sequences,
            @JsonProperty("all") boolean all,
            @JsonProperty("cancel") boolean cancel,
            @JsonProperty("dry_run") boolean dryRun,
            @JsonProperty("rate") long rate,
            @JsonProperty("subject") String subject,
            @JsonProperty("stream") String stream) {
        public RedriveRequest {
            subject = subject == null ? "" : subject.strip();
        }
    }

    public record Reset(
            @JsonProperty("seq") long seq,
            @JsonProperty("unfinished") List<Long> unfinished) {
        public Reset {
            unfinished = unfinished == null ? List.of() : unfinished;
        }
    }
}
