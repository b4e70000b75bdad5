package io.penstock.accountservice.store;

import jakarta.persistence.Entity;
import jakarta.persistence.EnumType;
import jakarta.persistence.Enumerated;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** One version of a group's signing key; its seed is in the key store. */
@Entity
@Table(name = "signing_key_version")
public class KeyVersionEntity {
    @Id
    @GeneratedValue(strategy = GenerationType.IDENTITY)
    public Long id;

    public long groupPk;
    public int version;
    public String publicKey;

    @Enumerated(EnumType.STRING)
    public KeyState state;

    /** When a retiring key is removed. */
    public Instant retireAt;

    public Instant createdAt;
}
