package io.penstock.controlplane.people.signup;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.time.Instant;

/** One sign-up from the form to the verified address. */
@Entity
@Table(name = "signup")
public class SignupEntity {
    @Id
    public String id;

    public String email;
    public String organizationName;
    public String directoryId;
    public String state;
    public byte[] codeHash;
    public Instant codeExpiresAt;
    public int codeTries;
    public byte[] linkHash;
    public Instant linkExpiresAt;
    public int sentCount;
    public Instant lastSentAt;
    public Instant createdAt;

    SignupState state() {
        return SignupState.valueOf(state.toUpperCase(java.util.Locale.ROOT));
    }

    void state(SignupState next) {
        state = next.name().toLowerCase(java.util.Locale.ROOT);
    }
}
