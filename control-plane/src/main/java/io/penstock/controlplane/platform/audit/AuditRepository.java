package io.penstock.controlplane.platform.audit;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;

/** Audit events of one organisation. */
@ApplicationScoped
public class AuditRepository extends TenantRepository<AuditEntity> {}
