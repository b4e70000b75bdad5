package io.penstock.accountservice.store;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** The one operator, public parts. */
@Entity
@Table(name = "operator")
public class OperatorEntity {
    public static final int ID = 1;

    @Id
    public int id;

    @Column(name = "public_key")
    public String publicKey;

    public String jwt;

    @Column(name = "system_account_public_key")
    public String systemAccountPublicKey;

    @Column(name = "system_account_jwt")
    public String systemAccountJwt;

    @Column(name = "metering_account_public_key")
    public String meteringAccountPublicKey;

    @Column(name = "metering_account_jwt")
    public String meteringAccountJwt;

    /** Which of the three signing keys signs now, from 1. */
    @Column(name = "active_signing_key")
    public int activeSigningKey;

    /** The key that was active before the last switch, until it is retired; null outside a rotation. */
    @Column(name = "previous_signing_key")
    public Integer previousSigningKey;

    /** The key store's version of each signing key, separated by commas. */
    @Column(name = "signing_key_versions")
    public String signingKeyVersions;

    @Column(name = "created_at")
    public Instant createdAt;
}
