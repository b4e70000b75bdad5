package io.penstock.controlplane.platform.web;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.support.sql.Sql;
import io.quarkus.runtime.Startup;
import jakarta.inject.Singleton;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * MACs that stay the same when the session secret is rotated. They stand for addresses in rows that hold no address, and are the secrets of
 * authenticator apps, so nobody could replace them. Each key is derived from the first secret and stored sealed; a start seals it under the present secret.
 */
@Startup(-1) // Before the scheduler, whose jobs can keep a slow start from getting a database connection.
@Singleton
public final class PersistentMacs {
    private static final Logger LOG = Logger.getLogger(PersistentMacs.class);
    private static final String SEAL = "lasting-key";

    private final Secrets secrets;
    private final Sql sql;
    private final Map<Purpose, byte[]> keys;

    /** Stored rows depend on each label. */
    public enum Purpose {
        MAILBOX("mailbox"),
        PASSWORD_RESET("password-reset"),
        SECOND_FACTOR("second-factor"),
        SIGNUP_COUNT("signup-count");

        private final String label;

        Purpose(String label) {
            this.label = label;
        }
    }

    private record Stored(long id, byte[] sealed) {}

    PersistentMacs(Secrets secrets, Tenancy tenancy, Sql sql) {
        this.secrets = secrets;
        this.sql = sql;
        this.keys = tenancy.worker(() -> Arrays.stream(Purpose.values())
                .collect(Collectors.toUnmodifiableMap(purpose -> purpose, purpose -> load(purpose.label))));
    }

    public byte[] mac(Purpose purpose, String value) {
        return Secrets.hmac(keys.get(purpose), value);
    }

    /** A row that does not open stays, so a start with a wrong secret destroys nothing. */
    private byte[] load(String label) {
        byte[] owner = label.getBytes(StandardCharsets.UTF_8);
        List<Stored> rows = sql.list(
                "select id, sealed from lasting_key where label = ?1 order by id for update",
                row -> new Stored(row.getLong(1), row.getBytes(2)),
                label);
        for (Stored row : rows) {
            try {
                byte[] key = secrets.unseal(SEAL, owner, row.sealed());
                secrets.resealed(SEAL, owner, row.sealed()).ifPresent(again -> replace(row.id(), again));
                return key;
            } catch (GeneralSecurityException otherSecret) {
                LOG.debugf("stored key %s is sealed under another secret", row.id());
            }
        }
        if (!rows.isEmpty()) {
            LOG.warnf(
                    "%s does not open the stored key '%s', so what depends on it is lost. To keep it, set %s to the former secret",
                    Secrets.SECRET, label, Secrets.ALTERNATE);
        }
        byte[] key = secrets.key(label);
        sql.update("insert into lasting_key (label, sealed) values (?1, ?2)", label, secrets.seal(SEAL, owner, key));
        return key;
    }

    private void replace(long id, byte[] sealed) {
        sql.update("update lasting_key set sealed = ?2 where id = ?1", id, sealed);
    }
}
