package io.penstock.controlplane.people.secondfactor;

import com.eatthepath.otp.HmacOneTimePasswordGenerator;
import com.google.common.io.BaseEncoding;
import io.penstock.support.web.Etags;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import javax.crypto.spec.SecretKeySpec;

/** The codes of RFC 6238 with the parameters that every app has, and recovery codes. Pure. */
final class Codes {
    static final int SECRET_BYTES = 20;
    static final int RECOVERY_BYTES = 10;
    static final int RECOVERY_CODES = 10;

    private static final int STEP_SECONDS = 30;
    private static final int FREE_FAILURES = 5;
    private static final int LONGEST_WAIT_MINUTES = 60;
    private static final BaseEncoding BASE32 = BaseEncoding.base32().omitPadding();

    private Codes() {}

    /** What a person typed, without spaces, hyphens and byte order marks, in upper case. */
    static String clean(String typed) {
        return typed.replaceAll("[\\s\\p{Z}\\p{Pd}\\p{Cf}]", "").toUpperCase(Locale.ROOT);
    }

    /** The time step that the code belongs to: the present one or a neighbour, and later than {@code lastStep}. */
    static OptionalLong step(byte[] secret, String code, Instant now, long lastStep) {
        long present = now.getEpochSecond() / STEP_SECONDS;
        return LongStream.rangeClosed(present - 1, present + 1)
                .filter(step -> step > lastStep && at(secret, step).equals(code))
                .findFirst();
    }

    private static String at(byte[] secret, long step) {
        try {
            return new HmacOneTimePasswordGenerator()
                    .generateOneTimePasswordString(new SecretKeySpec(secret, "HmacSHA1"), step, Locale.ROOT);
        } catch (InvalidKeyException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    static String text(byte[] secret) {
        return BASE32.encode(secret);
    }

    static String uri(byte[] secret, String email) {
        return "otpauth://totp/Penstock:" + URLEncoder.encode(email, StandardCharsets.UTF_8) + "?secret=" + text(secret)
                + "&issuer=Penstock";
    }

    static String recoveryCode(byte[] random) {
        return BASE32.withSeparator("-", 4).encode(random);
    }

    /** A recovery code has 80 random bits, so a plain hash is enough. */
    static String hash(String recoveryCode) {
        return HexFormat.of().formatHex(Etags.sha256(clean(recoveryCode).getBytes(StandardCharsets.UTF_8)));
    }

    /** How long the next try waits after this many wrong codes in a row. */
    static Duration delay(int failures) {
        if (failures < FREE_FAILURES) {
            return Duration.ZERO;
        }
        return Duration.ofMinutes((long) Math.min(Math.pow(2, failures - FREE_FAILURES), LONGEST_WAIT_MINUTES));
    }
}
