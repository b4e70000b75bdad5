package io.penstock.accountservice.audit;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** One link of the audit chain. */
@Entity
@Table(name = "audit_event")
class AuditEvent {
    @Id
    long seq;

    Instant at;
    String actor;
    String action;
    String requestId;
    String accountId;
    String details;
    String previousHash;
    String hash;

    protected AuditEvent() {}
}
