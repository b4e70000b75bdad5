package io.penstock.controlplane.tenants.account;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.region.Regions;
import io.penstock.controlplane.tenants.group.PermissionSet;
import io.penstock.controlplane.tenants.plan.Limit;
import jakarta.inject.Singleton;
import java.util.List;

/** Reads the JSON columns and the sync state of an account's row. */
@Singleton
public class AccountViews {
    private static final TypeReference<List<SubjectMapping>> MAPPINGS = new TypeReference<>() {};

    private static final TypeReference<List<LimitsDraft.Cut>> CUTS = new TypeReference<>() {};

    private final ObjectMapper json;
    private final AccountRegions regions;

    AccountViews(ObjectMapper json, AccountRegions regions) {
        this.json = json;
        this.regions = regions;
    }

    /** The names of the open regions, the home first. */
    public List<String> regions(AccountEntity row) {
        return Regions.names(regions.open(row));
    }

    public List<String> pendingRegions(AccountEntity row) {
        return regions.pending(row);
    }

    public static SyncView sync(AccountEntity row) {
        return new SyncView(row.desiredGeneration, row.observedGeneration, row.syncState, row.syncError, row.syncSince);
    }

    /** How far the broker is with a part of the account that was changed last in its generation `generation`. */
    public static SyncView sync(AccountEntity row, long generation) {
        boolean there = row.observedGeneration >= generation;
        return new SyncView(
                generation,
                Math.min(generation, row.observedGeneration),
                there ? "synced" : "failed".equals(row.syncState) ? "failed" : "syncing",
                there ? null : row.syncError,
                row.syncSince);
    }

    public AccountLimits limits(AccountEntity row) {
        try {
            ObjectNode stored = json.readValue(row.limits, ObjectNode.class);
            return json.treeToValue(stored.put(Limit.ARCHIVE_BYTES.code(), row.archiveBytes), AccountLimits.class);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("stored limits cannot be read", damaged);
        }
    }

    public List<LimitsDraft.Cut> cuts(AccountEntity row) {
        try {
            return json.readValue(row.cutLimits, CUTS);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("stored cuts cannot be read", damaged);
        }
    }

    public PermissionSet defaultPermissions(AccountEntity row) {
        try {
            return row.defaultPermissions == null ? null : json.readValue(row.defaultPermissions, PermissionSet.class);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("stored permissions cannot be read", damaged);
        }
    }

    public List<SubjectMapping> mappings(AccountEntity row) {
        try {
            return json.readValue(row.mappings, MAPPINGS);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("stored mappings cannot be read", damaged);
        }
    }
}
