package io.penstock.accountservice.store;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;

/** PostgreSQL's advisory locks, which hold for all replicas until the caller's transaction ends. */
@ApplicationScoped
public class Locks {
    /** Held while a replica opens its keys. */
    public static final String START = "start";

    /** Shared while a data key may be made, exclusive while the wrapping key for new ones changes. */
    public static final String WRAPPING_KEY = "wrapping-key";

    private final EntityManager entities;

    Locks(EntityManager entities) {
        this.entities = entities;
    }

    public void exclusive(String name) {
        take("pg_advisory_xact_lock", name);
    }

    public void shared(String name) {
        take("pg_advisory_xact_lock_shared", name);
    }

    private void take(String function, String name) {
        entities.createNativeQuery("select " + function + "(hashtextextended(:key, 7))")
                .setParameter("key", name)
                .getSingleResult();
    }
}
