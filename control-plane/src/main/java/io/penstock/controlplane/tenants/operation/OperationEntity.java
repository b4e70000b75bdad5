package io.penstock.controlplane.tenants.operation;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import java.time.Instant;
import org.hibernate.annotations.DynamicUpdate;

/** Something that goes on after its answer. */
@Entity
@DynamicUpdate
@Table(name = "operation")
public class OperationEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    public String kind;

    @Convert(converter = OperationState.Column.class)
    public OperationState state;

    public String target;

    /** JSON list of steps. */
    public String steps;

    /** The account's generation that the broker must have reached before the last step is done. */
    public long generation;

    /** JSON of what it was asked to do and how far it is, in a form that its kind defines; null for most kinds. */
    public String request;

    public String createdBy;
    public String error;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
