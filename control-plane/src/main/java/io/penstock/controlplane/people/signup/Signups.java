package io.penstock.controlplane.people.signup;

import io.penstock.controlplane.people.identity.Persons;
import io.penstock.controlplane.people.identity.UserDirectory;
import io.penstock.controlplane.people.signup.SignupResource.Signup;
import io.penstock.controlplane.people.signup.SignupResource.SignupRequest;
import io.penstock.controlplane.platform.mail.Recipient;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/**
 * Sign-up: a disabled user at the identity provider, a mail with a code and a link, and the user enabled once one of them comes
 * back. What depends on whether the address is known happens after the answer, so the answer tells nothing.
 */
@ApplicationScoped
public class Signups {
    private static final String CODE_LABEL = "signup-code";
    static final Duration CODE_LIFE = Duration.ofMinutes(10);
    static final Duration LINK_LIFE = Duration.ofHours(24);
    static final Duration RESEND_GAP = Duration.ofSeconds(60);
    static final int MAX_TRIES = 5;
    /** The first mail and five more. */
    static final int MAX_SENT = 6;

    /** Tries to make the user at the identity provider. */
    private static final int ATTEMPTS = 4;

    private static final Duration RETRY_GAP = Duration.ofSeconds(2);

    private static final Logger LOG = Logger.getLogger(Signups.class);

    private final Tenancy tenancy;
    private final SignupRepository signups;
    private final UserDirectory directory;
    private final Persons persons;
    private final SignupMails mails;
    private final Secrets secrets;
    private final Ids ids;
    private final Clock clock;
    private final Background background;
    private final SignupLimits limits;

    Signups(
            Tenancy tenancy,
            SignupRepository signups,
            UserDirectory directory,
            Persons persons,
            SignupMails mails,
            Secrets secrets,
            Ids ids,
            Clock clock,
            Background background,
            SignupLimits limits) {
        this.tenancy = tenancy;
        this.signups = signups;
        this.directory = directory;
        this.persons = persons;
        this.mails = mails;
        this.secrets = secrets;
        this.ids = ids;
        this.clock = clock;
        this.background = background;
        this.limits = limits;
    }

    private record Proof(String code, String token) {}

    private record Admitted(SignupEntity row, Recipient to) {}

    Signup start(SignupRequest form, String ip) {
        String email = normalised(form.email());
        // Asked before the answer, for every address alike, so that an identity provider that is down shows as 503.
        Optional<UserDirectory.DirectoryUser> known = directory.findByEmail(email);
        Instant now = clock.instant();
        Admitted admitted = tenancy.anonymous(() -> {
            limits.count(email, ip);
            SignupEntity fresh = new SignupEntity();
            fresh.id = ids.next("sup");
            fresh.email = email;
            fresh.organizationName = form.organizationName();
            fresh.state(SignupState.PREPARING);
            fresh.linkExpiresAt = now.plus(LINK_LIFE);
            fresh.lastSentAt = now;
            fresh.createdAt = now;
            signups.persist(fresh);
            return new Admitted(fresh, mails.admit(email));
        });
        background.run("sign-up", () -> prepare(admitted.row().id, email, admitted.to(), known));
        return view(admitted.row());
    }

    private void prepare(String id, String email, Recipient to, Optional<UserDirectory.DirectoryUser> known) {
        Optional<UserDirectory.DirectoryUser> user = known;
        for (int attempt = 1; ; attempt++) {
            try {
                prepareOnce(id, email, to, user);
                return;
            } catch (ProblemException refused) {
                fail(id, refused);
                return;
            } catch (RuntimeException failed) {
                if (attempt == ATTEMPTS) {
                    fail(id, failed);
                    return;
                }
                LOG.warnf("sign-up %s, attempt %d: %s", id, attempt, failed.toString());
                LockSupport.parkNanos(RETRY_GAP.toNanos());
                // The lost answer may have been a success, so the next attempt starts from what is there.
                user = found(email).or(() -> known);
            }
        }
    }

    private Optional<UserDirectory.DirectoryUser> found(String email) {
        try {
            return directory.findByEmail(email);
        } catch (RuntimeException unreachable) {
            return Optional.empty();
        }
    }

    private void fail(String id, RuntimeException cause) {
        LOG.errorf("sign-up %s cannot be prepared: %s", id, cause.toString());
        settle(id, SignupState.FAILED, null, null);
    }

    private void prepareOnce(String id, String email, Recipient to, Optional<UserDirectory.DirectoryUser> known) {
        if (known.filter(persons::hasLogin).isPresent()) {
            settle(id, SignupState.KNOWN, known.get().id(), null);
            mails.alreadyKnown(to);
            return;
        }
        String user = known.map(UserDirectory.DirectoryUser::id).orElseGet(() -> directory.createUnverified(email));
        Proof proof = new Proof(secrets.code(), secrets.token(32));
        settle(id, SignupState.PENDING, user, proof);
        mails.proof(to, proof.code(), proof.token());
    }

    private void settle(String id, SignupState state, String directoryId, Proof proof) {
        tenancy.anonymous(() -> {
            SignupEntity row = signups.locked(id).orElseThrow();
            row.state(state);
            row.directoryId = directoryId;
            row.sentCount = 1;
            row.lastSentAt = clock.instant();
            if (proof != null) {
                arm(row, proof);
                signups.flush();
                signups.supersede(row.email, row.id);
            }
            return null;
        });
    }

    private void arm(SignupEntity row, Proof proof) {
        row.codeHash = secrets.mac(CODE_LABEL, row.id + "\n" + proof.code());
        row.codeExpiresAt = clock.instant().plus(CODE_LIFE);
        row.codeTries = 0;
        row.linkHash = secrets.mac("signup-link", proof.token());
        row.linkExpiresAt = clock.instant().plus(LINK_LIFE);
    }

    /** What a try of a code led to. The count of tries must be kept, so a wrong code is a value and not an exception. */
    private record Tried(SignupEntity row, int triesLeft, boolean ended) {}

    String verifyCode(String id, String given, String password) {
        String code = given.replaceAll("[\\s-]", "");
        Tried tried = tenancy.anonymous(() -> {
            SignupEntity row = signups.locked(id).orElseThrow(ProblemException::notFound);
            if (row.state() == SignupState.VERIFIED) {
                return new Tried(null, 0, true);
            }
            boolean ended = row.state() == SignupState.SUPERSEDED
                    || row.codeTries >= MAX_TRIES
                    || clock.instant().isAfter(codeEnd(row));
            if (ended) {
                return new Tried(null, 0, true);
            }
            boolean fits = row.state() == SignupState.PENDING
                    && secrets.verifies(CODE_LABEL, row.id + "\n" + code, row.codeHash);
            if (fits) {
                return new Tried(row, 0, false);
            }
            row.codeTries++;
            return new Tried(null, MAX_TRIES - row.codeTries, false);
        });
        if (tried.ended()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The code has ended or was tried too often. Ask for a new one.");
        }
        if (tried.row() == null) {
            throw ProblemException.invalid("code", "match", "this is not the code of the newest mail")
                    .param("tries_left", tried.triesLeft());
        }
        return finish(tried.row(), password);
    }

    String verifyLink(String token, String password) {
        SignupEntity row = tenancy.anonymous(() -> {
            SignupEntity found =
                    signups.lockedByLink(secrets.macs("signup-link", token)).orElseThrow(ProblemException::notFound);
            boolean live =
                    found.state() == SignupState.PENDING && clock.instant().isBefore(found.linkExpiresAt);
            if (!live) {
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT, "The link was used, replaced by a newer one, or is too old.");
            }
            return found;
        });
        return finish(row, password);
    }

    /**
     * Who has the mail chooses the password, here and not before: whoever filled in the form with somebody else's address is left with
     * nothing. The password and the user come first, so that the code still works when one of them is refused.
     * Returns the confirmed address.
     */
    private String finish(SignupEntity row, String password) {
        directory.replacePassword(row.directoryId, password);
        directory.markVerified(row.directoryId);
        persons.cameBack(row.directoryId);
        tenancy.anonymous(() -> {
            signups.locked(row.id).orElseThrow().state(SignupState.VERIFIED);
            return null;
        });
        return row.email;
    }

    Signup resend(String id) {
        Proof proof = new Proof(secrets.code(), secrets.token(32));
        Admitted admitted = tenancy.anonymous(() -> {
            SignupEntity found = signups.locked(id).orElseThrow(ProblemException::notFound);
            requireResendable(found);
            found.sentCount++;
            found.lastSentAt = clock.instant();
            if (found.state() == SignupState.PENDING) {
                arm(found, proof);
            }
            return new Admitted(found, mails.admit(found.email));
        });
        SignupEntity row = admitted.row();
        background.run("mail", () -> {
            if (row.state() == SignupState.PENDING) {
                mails.proof(admitted.to(), proof.code(), proof.token());
            } else {
                mails.alreadyKnown(admitted.to());
            }
        });
        return view(row);
    }

    private void requireResendable(SignupEntity row) {
        SignupState state = row.state();
        if (state != SignupState.PENDING && state != SignupState.KNOWN) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "This sign-up has ended. Fill in the form again, or sign in.");
        }
        long wait = Duration.between(clock.instant(), row.lastSentAt.plus(RESEND_GAP))
                .toSeconds();
        if (wait > 0 || row.sentCount >= MAX_SENT) {
            long seconds = wait > 0 ? wait : Duration.ofDays(1).toSeconds();
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED, "The mail can be resent at most five times, a minute apart.")
                    .header("Retry-After", Long.toString(seconds));
        }
    }

    private Signup view(SignupEntity row) {
        return new Signup(row.id, row.email, row.lastSentAt.plus(RESEND_GAP), row.linkExpiresAt);
    }

    private static Instant codeEnd(SignupEntity row) {
        return row.codeExpiresAt == null ? row.lastSentAt.plus(CODE_LIFE) : row.codeExpiresAt;
    }

    static String normalised(String email) {
        return email.trim().toLowerCase(Locale.ROOT);
    }
}
