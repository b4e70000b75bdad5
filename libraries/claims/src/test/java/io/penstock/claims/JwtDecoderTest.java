package io.penstock.claims;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tokens that are signed correctly, with payloads that no encoder of ours writes. */
class JwtDecoderTest {
    private static final NKeyPair ACCOUNT = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom());
    private static final String USER =
            NKeyPair.generate(KeyType.USER, new SecureRandom()).publicKey();

    private static String token(String headerType, String type, String fields) {
        String subject = type.equals("account") ? ACCOUNT.publicKey() : USER;
        String signed = part("{'typ':'%s','alg':'ed25519-nkey'}".formatted(headerType)) + "."
                + part("{'iss':'%s','sub':'%s','nats':{'version':2,'type':'%s',%s}}"
                        .formatted(ACCOUNT.publicKey(), subject, type, fields));
        return signed + "."
                + Base64.getUrlEncoder()
                        .withoutPadding()
                        .encodeToString(ACCOUNT.sign(signed.getBytes(StandardCharsets.US_ASCII)));
    }

    private static String part(String json) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            user    | 'times_location':1                                      | times_location must be a string
            user    | 'bearer_token':'true'                                   | bearer_token must be true or false
            user    | 'subs':1.5                                              | subs must be a whole number
            user    | 'pub':{'deny':'secret'}                                 | deny must be a list
            user    | 'pub':{'deny':[1]}                                      | deny must be a list of strings
            user    | 'pub':[]                                                | pub must be an object
            account | 'trace':{'sampling':2147483648}                         | at most 32 bits
            account | 'exports':[{'service_latency':{'sampling':'sometimes'}}] | sampling must be a percentage
            server  | 'x':1                                                   | obsolete
            ""      | 'x':1                                                   | names no type
            """)
    void refusesAFieldOfAnotherType(String type, String fields, String reason) {
        assertThatThrownBy(() -> JwtDecoder.decode(token("JWT", type, fields)))
                .isInstanceOf(InvalidTokenException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void namesPostQuantumKeys() throws Exception {
        String key = "APQ2" + "Q".repeat(56);
        String signedByOne = part("{'typ':'JWT','alg':'ML-DSA-44'}") + "." + part("{'iss':'" + key + "'}") + ".AAAA";

        assertThatThrownBy(() -> JwtDecoder.decode(signedByOne)).hasMessage(PostQuantum.REFUSAL);
        assertThat(PostQuantum.isJwt(signedByOne)).isTrue();
        assertThat(PostQuantum.isJwt(token("JWT", "user", "'x':1"))).isFalse();
        assertThat(JwtDecoder.decode(token("JWT", "account", "'signing_keys':['" + key + "']"))
                        .validate(Instant.EPOCH)
                        .toString())
                .contains(PostQuantum.REFUSAL);
        assertThatThrownBy(() -> NKeyPair.fromSeed(("S" + key).toCharArray())).hasMessage(PostQuantum.REFUSAL);
    }

    @Test
    void refusesAnotherKindOfTokenAndOneThatIsTooLong() {
        String user = token("JWT", "user", "'x':1");
        assertThatThrownBy(() -> JwtDecoder.decodeAccount(user)).hasMessageContaining("another type is wanted");
        assertThatThrownBy(() -> JwtDecoder.rereadUser(token("JWT", "account", "'x':1")))
                .hasMessage("not a user's token");
        assertThatThrownBy(() -> JwtDecoder.decode(token("JOSE", "user", "'x':1")))
                .hasMessageContaining("not supported type");
        assertThatThrownBy(() -> JwtDecoder.decode("a".repeat(1024 * 1024))).hasMessageContaining("not a JWT");
        assertThatThrownBy(() -> JwtDecoder.decode("a".repeat(1024 * 1024 + 1))).hasMessageContaining("has more than");
    }

    @Test
    void rereadsTheSameUser() throws InvalidTokenException {
        String token = token("jwt", "user", "'SUBS':7,'src':'192.0.2.0/24, ,2001:db8::/32'");
        UserClaims user = JwtDecoder.decodeUser(token);
        assertThat(user.limits().subscriptions()).isEqualTo(7);
        assertThat(user.limits().sources()).containsExactly("192.0.2.0/24", "2001:db8::/32");
        assertThat(JwtDecoder.rereadUser(token)).isEqualTo(user);
    }

    @Test
    void anAbsentLimitIsUnlimitedUnlessAnotherSaysSoItself() throws InvalidTokenException {
        assertThat(JwtDecoder.statedLimits(token("JWT", "user", "'subs':7")).payload())
                .isEqualTo(-1);
        assertThat(JwtDecoder.statedLimits(token("JWT", "user", "'subs':-1")).payload())
                .isZero();
    }
}
