package io.penstock.controlplane.people.secondfactor;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.SignIn;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.PersistentMacs;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Sets up, checks and removes a person's second factor. {@code sid} is Keycloak's id of the session. */
@Singleton
public class SecondFactors {
    private final Tenancy tenancy;
    private final FactorRows rows;
    private final Secrets secrets;
    private final PersistentMacs macs;
    private final Clock clock;
    private final Duration sessionLife;
    private final MailQueue mails;

    /** What an authenticator app needs. */
    @Schema(name = "SecondFactorSecret")
    public record Secret(
            @Doc("Base32.") String secret,
            @Doc("An `otpauth://` address for a QR code.") String uri) {}

    SecondFactors(
            Tenancy tenancy,
            FactorRows rows,
            Secrets secrets,
            PersistentMacs macs,
            Clock clock,
            @ConfigProperty(name = "penstock.session.absolute", defaultValue = "24h") Duration sessionLife,
            MailQueue mails) {
        this.tenancy = tenancy;
        this.rows = rows;
        this.secrets = secrets;
        this.macs = macs;
        this.clock = clock;
        this.sessionLife = sessionLife;
        this.mails = mails;
    }

    public SignIn.SecondFactor state(Principal who, String sid) {
        return tenancy.asUser(who, () -> rows.verified(who.userId(), sid, clock.instant()))
                .map(verified -> verified ? SignIn.SecondFactor.VERIFIED : SignIn.SecondFactor.PENDING)
                .orElse(SignIn.SecondFactor.OFF);
    }

    public int recoveryCodesLeft(Principal who) {
        return tenancy.asUser(who, () -> rows.recoveryCodesLeft(who.userId()));
    }

    public Secret start(Principal who) {
        String salt = secrets.token(Codes.SECRET_BYTES);
        byte[] secret = secret(who, salt);
        if (!tenancy.asUser(who, () -> rows.start(who.userId(), salt))) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "An app is set up. Turn it off to set up another.");
        }
        return new Secret(Codes.text(secret), Codes.uri(secret, who.email()));
    }

    /** Returns the recovery codes. */
    public List<String> confirm(Principal who, String sid, String code) {
        List<String> recovery = Stream.generate(() -> Codes.recoveryCode(secrets.random(Codes.RECOVERY_BYTES)))
                .limit(Codes.RECOVERY_CODES)
                .toList();
        withCode(who, code, false, used -> {
            rows.save(
                    who.userId(),
                    used.lastStep(),
                    recovery.stream().map(Codes::hash).toList());
            markVerified(who, sid);
            mail(who, "Your Penstock second factor was turned on", "Signing in now needs a code from your app.");
        });
        return recovery;
    }

    public void verify(Principal who, String sid, String code) {
        withCode(who, code, true, used -> {
            int left = used.recoveryHashes().size();
            if (left < rows.recoveryCodesLeft(who.userId())) {
                mail(who, "A Penstock recovery code was used", "Somebody signed in with it. Codes left: " + left + ".");
            }
            rows.save(who.userId(), used.lastStep(), used.recoveryHashes());
            markVerified(who, sid);
        });
    }

    public void remove(Principal who, String code) {
        withCode(who, code, true, _ -> {
            rows.delete(who.userId());
            mail(who, "Your Penstock second factor was turned off", "Signing in no longer needs a code.");
        });
    }

    private void mail(Principal who, String subject, String text) {
        mails.toPerson(who, subject, text + "\n\nIf it was not you, reset your password and contact support now.");
    }

    /** For a deleted person, within their transaction. */
    public void forget(Principal who) {
        rows.delete(who.userId());
    }

    private void markVerified(Principal who, String sid) {
        if (sid.isEmpty()) {
            throw ProblemException.of(ErrorCode.UNAUTHENTICATED, "The session has no id. Sign in again.");
        }
        rows.markVerified(who.userId(), sid, clock.instant(), clock.instant().plus(sessionLife));
    }

    /** Runs {@code accepted} if the code is right. A wrong one is refused after the transaction, so that it stays counted. */
    private void withCode(Principal who, String typed, boolean confirmed, Consumer<FactorRows.Factor> accepted) {
        String provider = Objects.toString(who.signIn().provider(), "");
        boolean right = tenancy.asUser(who, () -> {
            FactorRows.Factor factor = rows.lock(who.userId())
                    .filter(found -> found.confirmed() == confirmed)
                    .orElseThrow(() -> ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            confirmed ? "No app is set up." : "No set-up of an app waits for its code."));
            Instant now = clock.instant();
            FactorRows.Failures failures = rows.failures(who.userId(), provider);
            refuseWhileLocked(failures, now);
            Optional<FactorRows.Factor> used = use(who, factor, Codes.clean(typed), now);
            int count = used.isPresent() ? 0 : failures.count() + 1;
            Duration delay = Codes.delay(count);
            rows.saveFailures(
                    who.userId(),
                    provider,
                    new FactorRows.Failures(count, delay.isZero() ? Instant.EPOCH : now.plus(delay)));
            used.ifPresent(accepted);
            return used.isPresent();
        });
        if (!right) {
            throw ProblemException.invalid("code", "match", "this code is wrong, too old or used already");
        }
    }

    private static void refuseWhileLocked(FactorRows.Failures failures, Instant now) {
        if (now.isBefore(failures.lockedUntil())) {
            long seconds = Duration.between(now, failures.lockedUntil()).toSeconds() + 1;
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED, "Too many wrong codes. Try again in " + seconds + " seconds.")
                    .header("Retry-After", Long.toString(seconds));
        }
    }

    /** The factor with this code used up; empty if the code is wrong. */
    private Optional<FactorRows.Factor> use(Principal who, FactorRows.Factor factor, String code, Instant now) {
        List<String> left = new ArrayList<>(factor.recoveryHashes());
        OptionalLong step = left.remove(Codes.hash(code))
                ? OptionalLong.of(factor.lastStep())
                : Codes.step(secret(who, factor.salt()), code, now, factor.lastStep());
        return step.isPresent()
                ? Optional.of(new FactorRows.Factor(factor.salt(), true, step.getAsLong(), left))
                : Optional.empty();
    }

    private byte[] secret(Principal who, String salt) {
        return Arrays.copyOf(
                macs.mac(PersistentMacs.Purpose.SECOND_FACTOR, who.userId() + " " + salt), Codes.SECRET_BYTES);
    }
}
