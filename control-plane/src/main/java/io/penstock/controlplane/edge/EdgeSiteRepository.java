package io.penstock.controlplane.edge;

import io.penstock.controlplane.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;

/** Edge sites of one organisation's accounts. */
@ApplicationScoped
public class EdgeSiteRepository extends TenantRepository<EdgeSiteEntity> {}
