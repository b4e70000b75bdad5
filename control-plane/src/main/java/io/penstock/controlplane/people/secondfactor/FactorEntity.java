package io.penstock.controlplane.people.secondfactor;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;

/** A person's authenticator app. */
@Entity
@Table(name = "second_factor")
public class FactorEntity {
    @Id
    public String userId;

    public String salt;
    public boolean confirmed;

    /** The time step of the last accepted code. */
    public long lastStep;

    /** Hashes of the unused recovery codes, separated by spaces. */
    public String recoveryCodes;
}
