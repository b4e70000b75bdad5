package io.penstock.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerifiedTokensTest {
    @Test
    void endlessTokensPushOutOnlyThoseOfTheirOwnAccount() throws Exception {
        UserClaims quiet = UserClaims.of("U", "u", "quiet", UserLimits.UNLIMITED, List.of());
        UserClaims flood = UserClaims.of("U", "u", "flood", UserLimits.UNLIMITED, List.of());
        String large = "x".repeat(VerifiedTokens.MAX_CHARS / 100);
        VerifiedTokens tokens = new VerifiedTokens();
        tokens.remember("first", quiet);
        for (int i = 0; i < 300; i++) {
            tokens.remember(large + i, flood);
        }

        // None of these is a JWT, so only the cache can decode them.
        assertThat(tokens.decode("first")).isSameAs(quiet);
        assertThat(tokens.decode(large + 201)).isSameAs(flood);
        assertThatThrownBy(() -> tokens.decode(large + 200)).isInstanceOf(InvalidTokenException.class);
    }
}
