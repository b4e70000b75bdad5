package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Reads and writes the advisor's rows, in the caller's transaction. */
@ApplicationScoped
public class AdvisorStates {
    static final int MAX_FINDINGS = 1_000;

    private final EntityManager database;
    private final Sql sql;
    private final StoredJson json;

    AdvisorStates(EntityManager database, Sql sql, StoredJson json) {
        this.database = database;
        this.sql = sql;
        this.json = json;
    }

    /** The row, or a blank one that is not stored. */
    AdvisorStateEntity read(String accountId) {
        return Objects.requireNonNullElseGet(database.find(AdvisorStateEntity.class, accountId), this::blank);
    }

    /** Waits for other checks of the account, on any control plane. Whoever changes its alerts holds this lock too. */
    public AdvisorStateEntity lock(Scope scope, String accountId) {
        AdvisorStateEntity blank = blank();
        sql.update(
                "insert into advisor_state (id, org_id, settings, complete, omitted, trends, findings)"
                        + " values (?1, ?2, ?3, false, 0, ?4, ?5) on conflict do nothing",
                accountId,
                scope.orgId(),
                blank.settings,
                blank.trends,
                blank.findings);
        return database.find(AdvisorStateEntity.class, accountId, LockModeType.PESSIMISTIC_WRITE);
    }

    ObjectNode settings(AdvisorStateEntity row) {
        return json.read(row.settings, ObjectNode.class);
    }

    List<Review.Entry> entries(AdvisorStateEntity row) {
        return stored(row)
                .filter(AdvisorStates::isKnown)
                .map(entry -> json.read(entry, Review.Entry.class))
                .sorted(Review.WORST_FIRST)
                .toList();
    }

    /** The findings that the caller may read and nobody has dismissed, worst first. */
    public List<Finding> open(Scope scope, String accountId) {
        return entries(read(accountId)).stream()
                .filter(entry -> entry.dismissal() == null)
                .map(Review.Entry::finding)
                .filter(finding -> scope.rights().allows(finding.kind().read(), scope.projectId()))
                .toList();
    }

    Review review(AdvisorStateEntity row) {
        return new Review(entries(row), json.read(row.trends, Review.Memory.class));
    }

    /** Entries of a later release's kinds stay, so that their dismissals outlast a rolling upgrade. */
    void store(AdvisorStateEntity row, Review review) {
        row.findings = json.write(Stream.<Object>concat(
                        review.entries().stream().limit(MAX_FINDINGS),
                        stored(row).filter(entry -> !isKnown(entry)))
                .toList());
        row.trends = json.write(review.memory());
    }

    private Stream<JsonNode> stored(AdvisorStateEntity row) {
        return json.read(row.findings, JsonNode.class).valueStream();
    }

    private static boolean isKnown(JsonNode entry) {
        return FindingKind.of(entry.at("/finding/kind").asText()).isPresent();
    }

    private AdvisorStateEntity blank() {
        AdvisorStateEntity row = new AdvisorStateEntity();
        row.settings = "{}";
        row.findings = "[]";
        store(row, Review.NONE);
        return row;
    }
}
