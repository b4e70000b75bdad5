package io.penstock.broker.auth;

import static io.penstock.broker.auth.GeneratedClaims.EXPORTER;
import static io.penstock.broker.auth.GeneratedClaims.EXPORTER_KEY;
import static io.penstock.broker.auth.GeneratedClaims.USER;
import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.pair;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.Export;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.ShareKind;
import io.penstock.claims.SigningKey;
import io.penstock.claims.ValidationResults;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Generated claims, judged by a real nats-server. Both servers must admit the same users and let them do the same. The one
 * allowed difference is that we admit a token with a finding in {@link ValidationResults#unportable()}, and each such token
 * must be one that nats-server refuses. Accounts of odd seeds are signed again by our encoder first.
 */
@Tag("wire")
class ClaimsDifferentialTest {
    private static final int FIRST_SEED = Integer.getInteger("claims.seed", 0);
    private static final int CASES = Integer.getInteger("claims.cases", 600);
    private static final List<String> SUBJECTS = List.of("a", "a.x", "b.x", "w1");
    private static final List<String> REFUSED = List.of("refused");

    /** A number, or the scoped key once more without its scope. Our decoder passes over both, so the claims do not show them. */
    private static final Pattern ODD_SIGNING_KEY =
            Pattern.compile("\"signing_keys\":\\[\"[^\"]*\",(7|\"A[^\"]*\"),\\{");

    @TempDir
    Path folder;

    private final TestingOperator operator = new TestingOperator();

    private record Case(int seed, String accountJwt, String userJwt) {
        @Override
        public String toString() {
            return "seed " + seed + "\n  account " + payload(accountJwt) + "\n  user " + payload(userJwt);
        }

        private static String payload(String jwt) {
            return new String(Base64.getUrlDecoder().decode(jwt.split("\\.")[1]), StandardCharsets.UTF_8)
                    .replaceAll("([^\"]{6})[^\"]{45,}", "$1...");
        }
    }

    @Test
    void admitsAndAllowsWhatTheReferenceDoes() throws Exception {
        List<Case> cases = generate();
        List<String> differences = new ArrayList<>();
        int admitted = 0;
        try (ServerProcess reference = reference();
                TestingBroker ours =
                        TestingBroker.start(operator.config(ResolverConfig.full(folder.resolve("ours"))))) {
            for (Case one : cases) {
                List<String> theirs = behaviour(reference.port(), one);
                List<String> own = behaviour(ours.port(), one);
                admitted += theirs.equals(REFUSED) ? 0 : 1;
                boolean agreed = isUnportable(one) ? theirs.equals(REFUSED) : theirs.equals(own);
                if (!agreed) {
                    differences.add("\n" + one + "\n  nats-server " + theirs + "\n  ours " + own);
                }
            }
        }

        assertThat(differences).isEmpty();
        assertThat(admitted)
                .as("cases that nats-server admits, from seed %d", FIRST_SEED)
                .isBetween(CASES / 4, CASES * 3 / 4);
    }

    private List<Case> generate() throws IOException {
        store(
                EXPORTER,
                operator.sign(AccountClaims.builder(EXPORTER.publicKey(), "exporter")
                        .signingKeys(List.of(new SigningKey(EXPORTER_KEY.publicKey(), null)))
                        .exports(List.of(Export.of("a", ">", ShareKind.STREAM), Export.of("b", ">", ShareKind.SERVICE)))
                        .build()));
        List<Case> cases = new ArrayList<>();
        for (int seed = FIRST_SEED; seed < FIRST_SEED + CASES; seed++) {
            NKeyPair account = pair(KeyType.ACCOUNT);
            GeneratedClaims claims = new GeneratedClaims(seed, account);
            String jwt = claims.account(operator.signing);
            if (seed % 2 == 1) {
                jwt = signedAgain(jwt);
            }
            store(account, jwt);
            cases.add(new Case(seed, jwt, claims.user()));
        }
        return cases;
    }

    private String signedAgain(String jwt) {
        try {
            return operator.sign(JwtDecoder.decodeAccount(jwt));
        } catch (InvalidTokenException unreadable) {
            return jwt;
        }
    }

    private void store(NKeyPair account, String jwt) throws IOException {
        for (String server : List.of("ours", "theirs")) {
            Files.writeString(
                    Files.createDirectories(folder.resolve(server)).resolve(account.publicKey() + ".jwt"), jwt);
        }
    }

    private ServerProcess reference() throws Exception {
        String system = operator.system.publicKey();
        store(
                operator.system,
                operator.sign(AccountClaims.builder(system, "SYS").build()));
        return ServerProcess.start(Programs.reference(), folder.resolve("reference"), """
                max_control_line: 65536
                authorization { timeout: 10 }
                operator: %s
                system_account: %s
                resolver { type: full, dir: "%s", timeout: "10ms" }
                """.formatted(
                        operator.operatorJwt(), system, folder.resolve("theirs")));
    }

    private static boolean isUnportable(Case one) {
        if (ODD_SIGNING_KEY.matcher(Case.payload(one.accountJwt())).find()) {
            return true;
        }
        try {
            return !JwtDecoder.decode(one.accountJwt())
                            .validate(Instant.now())
                            .unportable()
                            .isEmpty()
                    || !JwtDecoder.decode(one.userJwt())
                            .validate(Instant.now())
                            .unportable()
                            .isEmpty();
        } catch (InvalidTokenException unreadable) {
            return false;
        }
    }

    /** The errors and messages that the user gets for subscribing and publishing, and whether 10 bytes are too many. */
    private static List<String> behaviour(int port, Case one) throws Exception {
        try (TestingWire wire = dial(port, one.userJwt(), USER)) {
            List<String> seen = new ArrayList<>();
            if (!exchange(wire, "", seen)) {
                return REFUSED;
            }
            StringBuilder probes = new StringBuilder();
            SUBJECTS.forEach(subject -> probes.append("SUB " + subject + " " + subject + "\r\n"));
            SUBJECTS.forEach(subject -> probes.append("PUB " + subject + " 1\r\nx\r\n"));
            if (!exchange(wire, probes.toString(), seen)) {
                return List.of("closed by one byte");
            }
            seen.sort(null);
            seen.add(exchange(wire, "PUB z 10\r\n0123456789\r\n", new ArrayList<>()) ? "open" : "closed by ten bytes");
            return seen;
        }
    }

    /** Sends lines and a PING, and gathers what comes before the PONG. False when the server closes the connection. */
    private static boolean exchange(TestingWire wire, String lines, List<String> seen) throws IOException {
        try {
            wire.send(lines + "PING");
            for (String line = wire.next(); line != null; line = wire.next()) {
                if (line.equals("PONG")) {
                    return true;
                }
                if (!line.equals("x")) {
                    seen.add(line);
                }
            }
            return false;
        } catch (SocketException reset) {
            return false;
        }
    }
}
