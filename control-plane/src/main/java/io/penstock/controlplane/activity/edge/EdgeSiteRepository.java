package io.penstock.controlplane.activity.edge;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;

/** Edge sites of one organisation's accounts. */
@ApplicationScoped
public class EdgeSiteRepository extends TenantRepository<EdgeSiteEntity> {}
