package io.penstock.controlplane.testing;

import io.quarkus.arc.Unremovable;
import jakarta.inject.Singleton;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;

/** A snapshot of the matrix's stream. */
@Unremovable
@Singleton
public class SnapshotSeeds implements MatrixSeeds {
    /** The row is written as ready, so that no test of the matrix waits for the background work. */
    @Override
    public void add(Tenant owner, Map<String, String> ids) {
        String id = owner.account().replace("acct_", "snap_");
        try (Connection app = PostgresResource.connect(PostgresResource.APP);
                PreparedStatement insert = app.prepareStatement("""
                        select set_config('app.org_id', ?, false);
                        insert into stream_snapshot (id, org_id, account_id, stream, description, with_consumers, state,
                          config, messages, consumers, stream_bytes, stored_bytes, digest, restored_bytes, attempts, created_at)
                        values (?, app_org(), ?, 'S', '', true, 'READY', '{"name": "S"}', 1, 1, 40, 20, '00', 0, 0, now())""")) {
            insert.setString(1, owner.org());
            insert.setString(2, id);
            insert.setString(3, owner.account());
            insert.execute();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
        ids.put("snapshot", id);
        owner.api().post(owner.accountPath() + "/snapshot-schedules", Map.of("stream", "S", "every", "24h", "keep", 1));
    }

    @Override
    public Optional<Map<String, Object>> body(String operationId, String name, Map<String, String> ids) {
        return switch (operationId) {
            case "createSnapshot" -> Optional.of(Map.of("stream", "S"));
            case "restoreSnapshot" -> Optional.of(Map.of("name", name));
            case "createSnapshotSchedule" -> Optional.of(Map.of("stream", "OBJ_B", "every", "24h", "keep", 1));
            case "updateSnapshotSchedule" -> Optional.of(Map.of("keep", 2));
            default -> Optional.empty();
        };
    }
}
