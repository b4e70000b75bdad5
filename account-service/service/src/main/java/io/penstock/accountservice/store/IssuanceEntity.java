package io.penstock.accountservice.store;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** A user token that was issued, without the token. */
@Entity
@Table(name = "issuance")
public class IssuanceEntity {
    @Id
    public String issuanceId;

    public String accountId;
    public String groupId;
    public int keyVersion;
    public String signingPublicKey;
    public String userId;
    public String name;
    public String userPublicKey;

    /** Whether the seed was made here and handed out once. */
    public boolean keyGeneratedHere;

    public String jti;

    /** Unix seconds. */
    public long issuedAt;

    /** Unix seconds. */
    public long expiresAt;

    public String issuedBy;
    public String channel;

    /** Joined by commas. */
    public String tags;

    public Instant firstConnected;
    public Instant lastConnected;
    public Instant lastDisconnected;

    /** Language of the client that connected last. */
    public String clientLang;

    /** Version of the client that connected last. */
    public String clientVersion;

    /** Address the last connection came from. */
    public String clientIp;

    /** Connections seen so far. */
    public long connections;

    public Instant createdAt;
}
