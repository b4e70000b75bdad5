package io.penstock.controlplane.tenants.operation;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;

/** Operations of one organisation. */
@ApplicationScoped
public class OperationRepository extends TenantRepository<OperationEntity> {}
