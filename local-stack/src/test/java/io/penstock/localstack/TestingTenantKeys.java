package io.penstock.localstack;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.nats.client.Connection;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Registered;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;

/** Signs users and callout answers with the keys that the tenant of a release's fixtures holds. */
final class TestingTenantKeys {
    private final NKeyPair users;
    private final NKeyPair answers;
    private final String account;

    /** @param account the public key of the users' account */
    TestingTenantKeys(Path folder, String account) throws IOException {
        this.users = read(folder.resolve("users.nk"));
        this.answers = read(folder.resolve("answers.nk"));
        this.account = account;
    }

    private static NKeyPair read(Path seed) throws IOException {
        return NKeyPair.fromSeed(Files.readString(seed).strip().toCharArray());
    }

    String credentialsOf(String id) {
        NKeyPair user = NKeyPair.generate(KeyType.USER, new SecureRandom());
        return new String(CredentialsFile.write(userJwt(id, user.publicKey()), user.seed()), UTF_8);
    }

    void admitEveryoneAs(String id, Connection service) throws TimeoutException, InterruptedException {
        service.createDispatcher(request -> service.publish(request.getReplyTo(), answer(id, request.getData())))
                .subscribe("$SYS.REQ.USER.AUTH");
        service.flush(TestingStack.PATIENCE);
    }

    private byte[] answer(String id, byte[] body) {
        try {
            GenericClaims request = (GenericClaims) JwtDecoder.decode(new String(body, UTF_8));
            String key = (String) request.data().get("user_nkey");
            Registered address = new Registered(request.issuer(), 0, "", 0, "", id, 0, key);
            GenericClaims answer =
                    new GenericClaims(address, 2, List.of(), "authorization_response", Map.of("jwt", userJwt(id, key)));
            return JwtEncoder.encode(answer, answers, Instant.now().getEpochSecond())
                    .getBytes(UTF_8);
        } catch (InvalidTokenException e) {
            throw new AssertionError(e);
        }
    }

    private String userJwt(String id, String key) {
        Registered names = new Registered("", 0, "", 0, "", id, 0, key);
        UserClaims user = new UserClaims(names, 2, List.of("id:" + id), UserLimits.SCOPED, account, Map.of());
        return JwtEncoder.encode(user, users, Instant.now().getEpochSecond());
    }
}
