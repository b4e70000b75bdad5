package io.penstock.accountservice.store;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/**
 * An account: what is wanted, what is signed, what is on the nodes.
 *
 * <p>`generation` counts what the control plane asked for; `revision` counts every change that alters the claims, of
 * keys and revocations too. `signedX` belong to `jwt`, `syncedRevision` and `observedGeneration` to what every node
 * has confirmed.
 */
@Entity
@Table(name = "account")
public class AccountEntity {
    @Id
    public String accountId;

    public String publicKey;
    public String name;

    @Enumerated(EnumType.STRING)
    public AccountState state;

    public long generation;

    /** The control plane's wish as JSON of AccountSpec. */
    public String spec;

    public long revision;
    public long signedRevision;

    /**
     * The last revision that was signed with tenant-held keys and the callout; null if the account never had either.
     * Release 0.6.0 signs an account again while this differs from {@link #signedRevision}.
     */
    public Long identitiesRevision;

    public long signedGeneration;
    public long syncedRevision;
    public long observedGeneration;
    public String jwt;
    public String jwtHash;

    /** The operator's public key that signed {@link #jwt}; null if an earlier release signed it. */
    public String signedBy;

    /** Unix seconds; only ever grows. */
    public long jwtIat;

    /** The regions that have not confirmed the claims signed last, separated by commas. */
    public String regionsBehind = "";

    public String lastError;
    public Instant syncedAt;
    public Instant createdAt;
    public Instant deletedAt;

    /** Whether the nodes have confirmed everything asked for, apart from those of {@link #regionsBehind}. */
    public SyncState syncState() {
        if (syncedRevision == revision) {
            return SyncState.SYNCED;
        }
        return lastError == null ? SyncState.SYNCING : SyncState.FAILED;
    }

    /** Call it when the account gets a tenant-held key or a callout. */
    public void trackIdentities() {
        identitiesRevision = signedRevision;
    }
}
