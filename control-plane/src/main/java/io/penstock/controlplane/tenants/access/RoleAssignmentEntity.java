package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.TenantEntity;
import io.penstock.support.web.Etags;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import java.time.Instant;
import org.hibernate.annotations.Immutable;

/** A role that somebody has, in the organisation or in one project. Given and taken, never changed. */
@Entity
@Immutable
@Table(name = "role_assignment")
public class RoleAssignmentEntity extends TenantEntity {
    public String principalKind;
    public String principalId;
    public String role;
    public String projectId;
    public Instant createdAt;
    public String createdBy;

    Role role() {
        return Role.of(role);
    }

    String etag() {
        return Etags.ofContent(id);
    }
}
