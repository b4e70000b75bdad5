package io.penstock.accountservice.store;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import org.hibernate.Session;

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

    /** For a lock that another replica may hold for longer than the socket time-out. */
    public void exclusive(String name, Duration maxWait) {
        entities.unwrap(Session.class).doWork(connection -> {
            int usualMillis = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(maxWait.toMillis()));
            try {
                exclusive(name);
            } finally {
                if (!connection.isClosed()) {
                    connection.setNetworkTimeout(Runnable::run, usualMillis);
                }
            }
        });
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
