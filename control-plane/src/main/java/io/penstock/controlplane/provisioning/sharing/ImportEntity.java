package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.TenantEntity;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.time.Instant;

/** Something an account takes from another one. */
@Entity
@Table(name = "account_import")
public class ImportEntity extends TenantEntity {
    @Column(updatable = false)
    public String accountId;

    public String name;

    /** stream or service. */
    @Column(updatable = false)
    public String type;

    public String subject;

    /** Null for the same subject. */
    public String localSubject;

    /** Only within the organisation. */
    @Column(updatable = false)
    public String remoteAccountId;

    @Column(updatable = false)
    public String remotePublicKey;

    public String shareId;

    /** An activation the exporter gave out by hand. */
    public String ownToken;

    public boolean shareConnectionInfo;
    public boolean allowTrace;

    /** End of the own activation. */
    public Instant expiresAt;

    /** The account's generation that has the last change. */
    public long generation;

    @Version
    public long version;

    @Column(updatable = false)
    public Instant createdAt;

    public Instant updatedAt;

    String local() {
        return localSubject == null ? subject : localSubject;
    }
}
