package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/** An offer of a role, sent to an address. */
@Entity
@Table(name = "invitation")
public class InvitationEntity extends TenantEntity {
    @Column(updatable = false)
    public String email;

    @Column(updatable = false)
    public String role;

    @Column(updatable = false)
    public String projectId;

    public String state;

    /** Of the newest link; a newer mail replaces it. */
    public String secretHash;

    @Column(updatable = false)
    public String inviterId;

    @Column(updatable = false)
    public String inviterName;

    public int sentCount;
    public Instant lastSentAt;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant expiresAt;
    public Instant acceptedAt;
    public String acceptedBy;

    @Version
    public long version;

    Role role() {
        return Role.of(role);
    }

    InvitationState state(Instant now) {
        InvitationState stored = InvitationState.valueOf(state.toUpperCase(java.util.Locale.ROOT));
        return stored == InvitationState.PENDING && !now.isBefore(expiresAt) ? InvitationState.EXPIRED : stored;
    }

    void state(InvitationState next) {
        state = next.code();
    }

    String path() {
        return "/v1/invitations/" + id;
    }

    Map<String, Object> auditDetails() {
        Map<String, Object> out = new LinkedHashMap<>();
        out.put("email", email);
        out.put("role", role);
        out.put("project_id", projectId);
        return out;
    }

    Principal.Kind inviterKind() {
        return inviterId.startsWith("sa_") ? Principal.Kind.SERVICE_ACCOUNT : Principal.Kind.USER;
    }
}
