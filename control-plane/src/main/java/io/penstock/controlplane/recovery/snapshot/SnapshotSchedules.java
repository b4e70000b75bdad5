package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.recovery.snapshot.SnapshotScheduleResource.SnapshotSchedule;
import io.penstock.controlplane.recovery.snapshot.SnapshotScheduleResource.SnapshotScheduleCreate;
import io.penstock.controlplane.recovery.snapshot.SnapshotScheduleResource.SnapshotSchedulePatch;
import io.penstock.controlplane.streams.stream.LiveStreams;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Reads and changes the schedules of snapshots. Runs in its caller's transaction. */
@ApplicationScoped
class SnapshotSchedules {
    static final int MAX_PER_ACCOUNT = 20;
    static final int MAX_KEPT_PER_ACCOUNT = 100;

    private static final Duration MIN_INTERVAL = Duration.ofHours(1);
    private static final Duration MAX_INTERVAL = Duration.ofDays(31);
    private static final Duration MAX_START_AHEAD = Duration.ofDays(366);

    private final SnapshotRows rows;
    private final Snapshots snapshots;
    private final ScheduledRuns runs;
    private final Clock clock;

    SnapshotSchedules(SnapshotRows rows, Snapshots snapshots, ScheduledRuns runs, Clock clock) {
        this.rows = rows;
        this.snapshots = snapshots;
        this.runs = runs;
        this.clock = clock;
    }

    List<SnapshotSchedule> list(Scope scope, String account) {
        List<SnapshotEntity> taken = rows.of(scope, account);
        return rows.schedules(scope, account).stream()
                .map(row -> view(row, row.stream, taken))
                .sorted(Comparator.comparing(SnapshotSchedule::stream))
                .toList();
    }

    SnapshotSchedule get(Scope scope, String account, String stream) {
        return view(find(scope, account, stream), stream, rows.of(scope, account));
    }

    Outcome<SnapshotSchedule> create(Scope scope, StreamAccess.Found stream, SnapshotScheduleCreate form) {
        snapshots.requireSmallEnough(stream);
        rows.lockOrganization(scope);
        SnapshotScheduleEntity row = new SnapshotScheduleEntity();
        row.id = SnapshotScheduleEntity.id(stream.account(), stream.name());
        if (rows.scheduleOf(scope, stream.account(), stream.name()).isPresent()) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "The stream has a snapshot schedule. Change that one.");
        }
        if (rows.schedules(scope, stream.account()).size() >= MAX_PER_ACCOUNT) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An account has at most " + MAX_PER_ACCOUNT + " snapshot schedules. Delete one first.")
                    .param("limit", MAX_PER_ACCOUNT);
        }
        row.orgId = scope.orgId();
        row.accountId = stream.account();
        row.stream = stream.name();
        row.everySeconds = checkedSeconds(form.every());
        row.startAt = checkedStart(form.startAt());
        row.keep = checkedKeep(scope, row, form.keep());
        row.withConsumers = Snapshots.withConsumers(row.stream, form.includeConsumers());
        row.createdAt = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        runs.planNext(scope, row);
        rows.add(row);
        SnapshotSchedule after = view(row, row.stream, rows.of(scope, row.accountId));
        return audited(Outcome.of(after), "created", after);
    }

    /** @param given the patch as it was sent, which tells a null from a field that was left out */
    Outcome<SnapshotSchedule> update(
            Scope scope, String account, String stream, String ifMatch, JsonNode given, SnapshotSchedulePatch patch) {
        rows.lockOrganization(scope);
        SnapshotScheduleEntity row = find(scope, account, stream);
        Etags.require(ifMatch, etag(row));
        SnapshotSchedule before = view(row, stream, rows.of(scope, account));
        if (given.has("every")) {
            row.everySeconds = checkedSeconds(patch.every());
        }
        if (given.has("start_at")) {
            row.startAt = checkedStart(patch.startAt());
        }
        if (given.has("keep")) {
            row.keep = checkedKeep(scope, row, patch.keep());
        }
        if (given.has("include_consumers")) {
            row.withConsumers = Snapshots.withConsumers(stream, patch.includeConsumers());
        }
        if (etag(row).equals(before.etag())) {
            return Outcome.changed(before, before);
        }
        // A run that is due already still takes place.
        if (row.nextAt.isAfter(clock.instant())) {
            runs.planNext(scope, row);
        }
        SnapshotSchedule after = view(row, stream, rows.of(scope, account));
        Outcome<SnapshotSchedule> outcome = audited(Outcome.changed(before, after), "updated", after);
        return row.keep < before.keep()
                ? outcome.warning(
                        "The next successful run deletes all scheduled snapshots but the newest " + row.keep + ".")
                : outcome;
    }

    Outcome<SnapshotSchedule> delete(Scope scope, String account, String stream, String ifMatch) {
        rows.lockOrganization(scope);
        SnapshotScheduleEntity row = find(scope, account, stream);
        Etags.check(ifMatch, etag(row));
        runs.stop(scope, row);
        rows.remove(row);
        SnapshotSchedule before = view(row, stream, rows.of(scope, account));
        return audited(Outcome.deleted(before), "deleted", before);
    }

    void follow(@Observes LiveStreams.Seen seen) {
        for (SnapshotScheduleEntity row : rows.schedules(seen.scope(), seen.account())) {
            seen.streams()
                    .serving(row.named())
                    .filter(live -> !live.name().equals(row.stream))
                    .ifPresent(live -> rows.moveSchedule(seen.scope(), row, live.name()));
        }
    }

    private SnapshotScheduleEntity find(Scope scope, String account, String stream) {
        return rows.scheduleOf(scope, account, StreamAccess.checked(stream)).orElseThrow(ProblemException::notFound);
    }

    private static long checkedSeconds(String text) {
        String rule = "a duration in whole seconds from 1h to 744h, such as 24h";
        Duration every;
        try {
            every = text == null ? Duration.ZERO : Durations.parse(text);
        } catch (IllegalArgumentException malformed) {
            throw outOfRange("every", rule);
        }
        if (every.compareTo(MIN_INTERVAL) < 0 || every.compareTo(MAX_INTERVAL) > 0 || every.toNanosPart() != 0) {
            throw outOfRange("every", rule);
        }
        return every.toSeconds();
    }

    private Instant checkedStart(Instant start) {
        if (start == null) {
            return null;
        }
        if (start.isBefore(Instant.EPOCH) || start.isAfter(clock.instant().plus(MAX_START_AHEAD))) {
            throw outOfRange("start_at", "a time from 1970 to one year from now");
        }
        return start.truncatedTo(ChronoUnit.MILLIS);
    }

    private int checkedKeep(Scope scope, SnapshotScheduleEntity row, Integer keep) {
        if (keep == null || keep < 1) {
            throw outOfRange("keep", "the number of snapshots to keep, 1 at least");
        }
        int others = rows.schedules(scope, row.accountId).stream()
                .filter(other -> !other.id.equals(row.id))
                .mapToInt(other -> other.keep)
                .sum();
        if (keep > MAX_KEPT_PER_ACCOUNT - others) {
            throw outOfRange(
                    "keep",
                    "an account's schedules keep at most " + MAX_KEPT_PER_ACCOUNT
                            + " snapshots together, and the others keep " + others);
        }
        return keep;
    }

    private static ProblemException outOfRange(String field, String reason) {
        return ProblemException.invalid(field, "range", reason);
    }

    private static Outcome<SnapshotSchedule> audited(
            Outcome<SnapshotSchedule> outcome, String verb, SnapshotSchedule shown) {
        return outcome.audited(
                "snapshot_schedule." + verb,
                SnapshotScheduleEntity.path(shown.accountId(), shown.stream()),
                Map.of("stream", shown.stream(), "every", shown.every(), "keep", shown.keep()));
    }

    /** The tag covers only the settings, so a run does not fail somebody's edit. */
    private static String etag(SnapshotScheduleEntity row) {
        return Etags.ofContent(
                row.id + " " + row.everySeconds + " " + row.startAt + " " + row.keep + " " + row.withConsumers);
    }

    /** @param stream the name by which the schedule was asked for */
    private static SnapshotSchedule view(SnapshotScheduleEntity row, String stream, List<SnapshotEntity> oldestFirst) {
        return new SnapshotSchedule(
                row.accountId,
                stream,
                Durations.format(Duration.ofSeconds(row.everySeconds).toNanos()),
                row.startAt,
                row.keep,
                row.withConsumers,
                row.nextAt,
                oldestFirst.reversed().stream()
                        .filter(snapshot -> snapshot.scheduled && snapshot.stream.equals(row.stream))
                        .findFirst()
                        .map(Snapshots::view)
                        .orElse(null),
                row.createdAt,
                etag(row));
    }
}
