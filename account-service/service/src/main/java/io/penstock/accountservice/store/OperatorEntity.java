package io.penstock.accountservice.store;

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

    public String publicKey;
    public String jwt;
    public String systemAccountPublicKey;
    public String systemAccountJwt;
    public String meteringAccountPublicKey;
    public String meteringAccountJwt;

    /** Which of the three signing keys signs now, from 1. */
    public int activeSigningKey;

    /** The key that was active before the last switch, until it is retired; null outside a rotation. */
    public Integer previousSigningKey;

    /** The key store's version of each signing key, separated by commas. */
    public String signingKeyVersions;

    public Instant createdAt;
}
