package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Transient;
import jakarta.persistence.Version;
import java.time.Instant;
import java.util.Map;

/** Something an account offers to others. */
@Entity
@Table(name = "account_export")
public class ExportEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    public String name;
    public String subject;

    /** stream or service. */
    @Column(updatable = false)
    public String type;

    public String description;
    public String responseType;
    public boolean tokenRequired;
    public int accountTokenPosition;

    /** Percent, 0 for requests that ask by header; null without reports. */
    public Integer latencySampling;

    public String latencySubject;
    public boolean allowTrace;
    public boolean advertise;

    /** The account's generation that has the last change. */
    public long generation;

    /** Only of a stream share's export: by importer, the Unix second until which activations are void. */
    @Transient
    Map<String, Long> revocations = Map.of();

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;
}
