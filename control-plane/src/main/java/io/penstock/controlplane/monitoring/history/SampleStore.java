package io.penstock.controlplane.monitoring.history;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jboss.logging.Logger;

/** The latest sample of each account, as compressed JSON. Runs in its caller's transaction. */
@ApplicationScoped
class SampleStore {
    private static final Logger LOG = Logger.getLogger(SampleStore.class);

    /** Snapshots of large accounts that stay decoded; each takes up to about 20 MB. */
    private static final int MOST_CACHED = 4;

    private final Sql sql;
    private final ObjectMapper json;
    private final Map<String, Snapshot> cache = Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true));

    SampleStore(Sql sql, ObjectMapper json) {
        this.sql = sql;
        this.json = json.copy().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    Optional<StoredSample> find(String accountId) {
        Snapshot cached = cache.get(accountId);
        return sql.first(
                "select idle_since, continues_until,"
                        + " case when taken_at <> ?2 then document end from account_sample where account_id = ?1",
                row -> {
                    byte[] document = row.getBytes(3);
                    Snapshot snapshot = document == null
                            ? cached
                            : decode(accountId, document).orElse(null);
                    return snapshot == null
                            ? null
                            : new StoredSample(snapshot, Sql.instant(row, 1), Sql.instant(row, 2));
                },
                accountId,
                cached == null ? Instant.EPOCH : cached.time());
    }

    /** Takes time for a large account, so it is called before the transaction. */
    byte[] encode(Snapshot snapshot) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            json.writeValue(out, snapshot);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return bytes.toByteArray();
    }

    void save(String orgId, String accountId, StoredSample sample, byte[] document) {
        sql.update(
                "insert into account_sample"
                        + " (account_id, org_id, taken_at, idle_since, continues_until, document)"
                        + " values (?1, ?2, ?3, ?4, ?5, ?6) on conflict (account_id) do update set"
                        + " taken_at = excluded.taken_at, idle_since = excluded.idle_since,"
                        + " continues_until = excluded.continues_until, document = excluded.document",
                accountId,
                orgId,
                sample.snapshot().time(),
                sample.idleSince(),
                sample.continuesUntil(),
                document);
        remember(accountId, sample.snapshot());
    }

    /** Makes the sample overdue from now on, so that an idle account's outage shows as a gap too. */
    void endContinuity(String accountId, Instant now) {
        sql.update(
                "update account_sample set continues_until = least(continues_until, ?2)"
                        + " where account_id = ?1 and idle_since < taken_at",
                accountId,
                now);
    }

    /** A document that cannot be read counts as none, and the next sample replaces it. */
    private Optional<Snapshot> decode(String accountId, byte[] document) {
        try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(document))) {
            Snapshot snapshot = json.readValue(in, Snapshot.class);
            remember(accountId, snapshot);
            return Optional.of(snapshot);
        } catch (IOException unreadable) {
            LOG.warnf("the stored sample of %s cannot be read: %s", accountId, unreadable.toString());
            return Optional.empty();
        }
    }

    private void remember(String accountId, Snapshot snapshot) {
        synchronized (cache) {
            cache.remove(accountId);
            if (snapshot.large()) {
                cache.put(accountId, snapshot);
            }
            if (cache.size() > MOST_CACHED) {
                cache.remove(cache.keySet().iterator().next());
            }
        }
    }
}
