package io.penstock.claims;

import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.util.JSONObjectUtils;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.text.ParseException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What nodes hold about one credential of an MQTT device: its current topics and the hash of its short password. The
 * operator signs it as the JWT of an account that has no users, so nodes store and exchange it like any account JWT.
 * Each {@link IssuedPassword} has such a record too.
 *
 * @param user the claims of the credential's JWT, with the device's current topics
 * @param passwordHash empty if the credential has no short password
 */
public record DeviceRecord(UserClaims user, String passwordHash) {
    /** Begins the subject of every record. No account key has it by chance. */
    public static final String KEY_PREFIX = "ADEVICERECORD222";

    /** Each character has 5 random bits. */
    public static final int PASSWORD_LENGTH = 26;

    private static final String PASSWORD_ALPHABET = "abcdefghijkmnpqrstuvwxyz23456789";
    private static final String FIELD = "penstock_device";
    private static final long DAY_SECONDS = Duration.ofDays(1).toSeconds();

    /** A record with the operator key that its JWT names as the issuer. */
    public record Stored(DeviceRecord record, String issuer) {}

    /** Whether a scope's allow list is filled from the topics of a device. */
    public static boolean readsTopics(List<String> allow) {
        return allow.stream().anyMatch(entry -> entry.contains("{{tag(" + UserClaims.MQTT_TAG_PREFIX));
    }

    /** Replaces the topics among {@code tags} with those among {@code current}. */
    public static List<String> withTopics(List<String> tags, List<String> current) {
        return Stream.concat(
                        tags.stream().filter(tag -> !tag.startsWith(UserClaims.MQTT_TAG_PREFIX)),
                        current.stream().filter(tag -> tag.startsWith(UserClaims.MQTT_TAG_PREFIX)))
                .toList();
    }

    public static String newPassword(SecureRandom random) {
        StringBuilder password = new StringBuilder();
        random.ints(PASSWORD_LENGTH, 0, PASSWORD_ALPHABET.length())
                .forEach(index -> password.append(PASSWORD_ALPHABET.charAt(index)));
        return password.toString();
    }

    /** A fast hash is enough, because passwords are random. */
    public static String hash(String password) {
        return HexFormat.of().formatHex(sha256(password));
    }

    /** Records of credentials that expired before the returned second are dropped. It changes once a day. */
    public static long keptFrom(long nowSeconds) {
        return (nowSeconds / DAY_SECONDS - 1) * DAY_SECONDS;
    }

    public static boolean isKey(String subject) {
        return subject.startsWith(KEY_PREFIX);
    }

    /** The subject of the record for the JWT that an account issued to a user key in this second. */
    public static String key(String account, String userKey, long issuedAt) {
        byte[] raw = sha256(account + " " + userKey + " " + issuedAt);
        byte[] prefix = Base32.decode(KEY_PREFIX.getBytes(StandardCharsets.US_ASCII));
        // The first byte is the key's type.
        System.arraycopy(prefix, 1, raw, 0, prefix.length - 1);
        return NKeys.encodePublicKey(KeyType.ACCOUNT, raw);
    }

    public static String key(UserClaims user) {
        return key(user.account(), user.subject(), user.registered().issuedAt());
    }

    /** The claims for the operator to sign. */
    public AccountClaims toClaims() {
        Map<String, Object> device = new JsonFields()
                .all(user.registered().toJson())
                .put("issuer_account", user.account())
                .put("tags", user.tags().stream().map(JwtEncoder::signedTag).toList())
                .put("password_hash", passwordHash)
                .toMap();
        return AccountClaims.builder(key(user), "")
                .unknown(Map.of(FIELD, device))
                .build();
    }

    /** Reads a JWT whose signature was verified before it was stored. */
    public static Stored readStored(String jwt) throws InvalidTokenException {
        try {
            JsonObject payload = new JsonObject(
                    "payload",
                    JSONObjectUtils.parse(JWSObject.parse(jwt).getPayload().toString()));
            JsonObject device = payload.object("nats").object(FIELD);
            UserClaims user = new UserClaims(
                    Registered.read(device),
                    2,
                    device.strings("tags"),
                    UserLimits.SCOPED,
                    device.string("issuer_account"),
                    Map.of());
            if (!key(user).equals(payload.string("sub"))) {
                throw new InvalidTokenException("the subject is not that of the device's record");
            }
            return new Stored(new DeviceRecord(user, device.string("password_hash")), payload.string("iss"));
        } catch (ParseException e) {
            throw new InvalidTokenException("not a JWT of three base64url parts", e);
        }
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
