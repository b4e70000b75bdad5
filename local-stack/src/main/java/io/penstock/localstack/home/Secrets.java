package io.penstock.localstack.home;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Passwords and keys of one local stack, made once and kept in a file only its owner reads.
 *
 * @param postgresSuperuser password of the database's superuser
 * @param keycloakDatabase password of Keycloak's database role
 * @param keycloakAdmin password of Keycloak's first administrator
 * @param accountDatabase password of the account-service's database role
 * @param controlOwnerDatabase password of the role that owns the control plane's tables (migrations)
 * @param controlAppDatabase password of the role the control plane works with, bound by row-level security
 * @param consoleClient secret of the console's OpenID Connect client
 * @param adminClient secret of the control plane's administrative client in Keycloak
 * @param statement base64 of the 32 bytes that sign requests from control-plane to account-service
 * @param session base64 of 32 bytes with which the control plane protects cookies and cursors
 * @param cluster password the broker nodes show each other
 */
public record Secrets(
        String postgresSuperuser,
        String keycloakDatabase,
        String keycloakAdmin,
        String accountDatabase,
        String controlOwnerDatabase,
        String controlAppDatabase,
        String consoleClient,
        String adminClient,
        String statement,
        String session,
        String cluster) {
    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    /** Password of the role that owns billing's tables (migrations). */
    public String billingOwnerDatabase() {
        return derivedPassword("billing owner database");
    }

    /** Password of the role that billing works with, bound by row-level security. */
    public String billingAppDatabase() {
        return derivedPassword("billing app database");
    }

    /** Password of the staff login. */
    public String staffLogin() {
        return derivedPassword("staff login");
    }

    /** The secret in the address of a trial's mail page. */
    public String mailPage() {
        return derivedPassword("mail page");
    }

    /** Base64 of the 32 bytes that sign requests from the control plane to billing. */
    public String billingStatement() {
        return Base64.getEncoder().encodeToString(derived("billing statement"));
    }

    /** Base64 of the 32 bytes that sign billing's requests to account-service. */
    public String meteringStatement() {
        return Base64.getEncoder().encodeToString(derived("metering statement"));
    }

    /** Base64 of the 32 bytes that sign the requests of {@code penstock-admin} to account-service. */
    public String operatorStatement() {
        return Base64.getEncoder().encodeToString(derived("operator statement"));
    }

    /** Base64 of the 32 bytes that sign a connector worker's requests to the control plane. */
    public String heartbeatStatement() {
        return Base64.getEncoder().encodeToString(derived("heartbeat statement"));
    }

    /** Base64 of the 32 bytes that sign a connector worker's requests to account-service. */
    public String grantStatement() {
        return Base64.getEncoder().encodeToString(derived("grant statement"));
    }

    private String derivedPassword(String purpose) {
        return HexFormat.of().formatHex(derived(purpose), 0, 16);
    }

    /** Derived from the superuser's password, which no service gets, so that an existing file needs no new entries. */
    private byte[] derived(String purpose) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(postgresSuperuser.getBytes(UTF_8), "HmacSHA256"));
            return mac.doFinal(purpose.getBytes(UTF_8));
        } catch (GeneralSecurityException e) {
            throw new StackException("this JDK offers no HMAC-SHA256", e);
        }
    }

    public static Secrets loadOrCreate(Path file) {
        try {
            if (Files.exists(file)) {
                return JSON.readValue(file.toFile(), Secrets.class);
            }
            SecureRandom random = new SecureRandom();
            Secrets made = new Secrets(
                    password(random),
                    password(random),
                    password(random),
                    password(random),
                    password(random),
                    password(random),
                    password(random),
                    password(random),
                    key(random),
                    key(random),
                    password(random));
            StackHome.create(file.getParent());
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            JSON.writeValue(file.toFile(), made);
            return made;
        } catch (IOException e) {
            throw new StackException("secrets file " + file + " cannot be used: " + e.getMessage(), e);
        }
    }

    private static String password(SecureRandom random) {
        byte[] bytes = new byte[24];
        random.nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String key(SecureRandom random) {
        byte[] bytes = new byte[32];
        random.nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }
}
