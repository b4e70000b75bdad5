package io.penstock.accountservice.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.penstock.accountservice.account.TemplateSpec;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.GroupState;
import io.penstock.accountservice.store.KeyState;
import io.penstock.accountservice.store.KeyVersionEntity;
import io.penstock.accountservice.store.SyncState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A signing-key group as it is.
 *
 * @param publicKey of the version that signs, null when removed
 * @param version number of that version
 */
record GroupView(
        String groupId,
        String role,
        String description,
        TemplateSpec template,
        String publicKey,
        KeyHolder keyHolder,
        boolean unscoped,
        Integer version,
        GroupState state,
        SyncState syncState,
        List<VersionView> versions) {

    enum KeyHolder {
        @JsonProperty("service")
        SERVICE,
        @JsonProperty("tenant")
        TENANT
    }

    /** A version of the key. */
    record VersionView(int version, String publicKey, KeyState state, Instant createdAt, Instant retireAt) {}

    static GroupView of(
            GroupEntity group, TemplateSpec template, List<KeyVersionEntity> versions, SyncState syncState) {
        List<VersionView> views = versionViews(group, versions);
        Optional<VersionView> active = views.stream()
                .filter(version -> version.state() == KeyState.ACTIVE)
                .findFirst();
        return new GroupView(
                group.groupId,
                group.role,
                group.description,
                template,
                active.map(VersionView::publicKey).orElse(null),
                group.tenantKey == null ? KeyHolder.SERVICE : KeyHolder.TENANT,
                group.unscoped,
                active.map(VersionView::version).orElse(null),
                group.state,
                syncState,
                views);
    }

    private static List<VersionView> versionViews(GroupEntity group, List<KeyVersionEntity> versions) {
        if (group.tenantKey != null) {
            KeyState state = group.hasLiveTenantKey() ? KeyState.ACTIVE : KeyState.REMOVED;
            return List.of(new VersionView(1, group.tenantKey, state, group.createdAt, null));
        }
        return versions.stream()
                .map(version -> new VersionView(
                        version.version, version.publicKey, version.state, version.createdAt, version.retireAt))
                .toList();
    }
}
