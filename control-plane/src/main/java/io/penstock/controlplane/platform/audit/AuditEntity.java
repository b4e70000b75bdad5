package io.penstock.controlplane.platform.audit;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import java.time.Instant;
import org.hibernate.annotations.Immutable;

/** One audited event; never changed, never removed. */
@Entity
@Immutable
@Table(name = "audit_event")
public class AuditEntity extends TenantEntity {
    public long seq;
    public Instant time;
    public String actorKind;
    public String actorId;
    public String actorName;
    public String tokenId;
    public String action;
    public String resource;
    public String result;
    public String ip;
    public String userAgent;
    public String requestId;
    public String details;
    public String hash;
}
