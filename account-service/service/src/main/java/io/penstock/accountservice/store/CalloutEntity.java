package io.penstock.accountservice.store;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** The auth callout of an account. */
@Entity
@Table(name = "auth_callout")
public class CalloutEntity {
    @Id
    public String accountId;

    public String serviceUserId;

    /** Empty if requests are not encrypted. */
    public String xkey;

    /** Joined by commas. It may name accounts that were deleted since. */
    public String targetAccountIds;

    public String sentinelJwt;
    /** The signing keys of valid sentinels whose tokens an older database has lost, joined by commas. */
    public String adoptedSentinelKeys = "";
}
