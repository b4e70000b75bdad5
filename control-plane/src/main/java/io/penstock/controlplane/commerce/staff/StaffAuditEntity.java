package io.penstock.controlplane.commerce.staff;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** One action by staff. The database role may update only {@code result}. */
@Entity
@Table(name = "staff_audit_event")
public class StaffAuditEntity {
    @Id
    public String id;

    public Instant time;
    public String actorId;
    public String actor;
    public String action;
    public String orgId;
    public String result = "unknown";
    public String details;
    public String requestId;
}
