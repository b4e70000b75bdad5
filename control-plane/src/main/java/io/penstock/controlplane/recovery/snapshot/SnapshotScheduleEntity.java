package io.penstock.controlplane.recovery.snapshot;

import io.penstock.controlplane.platform.web.Names;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Duration;
import java.time.Instant;

/** When snapshots of one stream are taken, and how many are kept. */
@Entity
@Table(name = "snapshot_schedule")
class SnapshotScheduleEntity {
    @Id
    String id;

    String orgId;
    String accountId;

    /** The stream that is copied. After a failover it differs from {@link #named}. */
    String stream;

    long everySeconds;
    Instant startAt;
    int keep;
    boolean withConsumers;
    Instant nextAt;
    Instant createdAt;

    static String id(String account, String stream) {
        return account + "/" + stream;
    }

    /** The stream for which the schedule was made. */
    String named() {
        return id.substring(accountId.length() + 1);
    }

    static String path(String account, String stream) {
        return "/v1/accounts/" + account + "/snapshot-schedules/" + Names.inPath(stream);
    }

    /** The first run after this time. A late run does not shift the following ones. */
    Instant runAfter(Instant time) {
        Instant start = startAt == null ? createdAt : startAt;
        if (start.isAfter(time)) {
            return start;
        }
        return start.plusSeconds((Duration.between(start, time).toSeconds() / everySeconds + 1) * everySeconds);
    }
}
