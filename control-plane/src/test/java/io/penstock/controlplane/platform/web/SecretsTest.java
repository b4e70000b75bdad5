package io.penstock.controlplane.platform.web;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.support.problem.ProblemException;
import java.security.GeneralSecurityException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SecretsTest {
    private static final byte[] OWNER = {1};
    private static final byte[] PLAIN = {2, 3};

    private final Secrets before = new Secrets(QuickProfile.ALTERNATE);
    private final Secrets during = new Secrets(QuickProfile.SECRET, Optional.of(QuickProfile.ALTERNATE));
    private final Secrets after = new Secrets(QuickProfile.SECRET, Optional.of(" "));

    @Test
    void alternateOpensButNeverSeals() throws GeneralSecurityException {
        byte[] old = before.seal("l", OWNER, PLAIN);
        assertThat(during.unseal("l", OWNER, old)).isEqualTo(PLAIN);
        assertThat(after.unseal("l", OWNER, during.seal("l", OWNER, PLAIN))).isEqualTo(PLAIN);
        assertThatThrownBy(() -> after.unseal("l", OWNER, old)).isInstanceOf(GeneralSecurityException.class);
        assertThatThrownBy(() -> during.unseal("l", PLAIN, old)).isInstanceOf(GeneralSecurityException.class);
        assertThatThrownBy(() -> during.unseal("l", OWNER, PLAIN)).isInstanceOf(GeneralSecurityException.class);
    }

    @Test
    void resealedValueNeedsNoAlternate() throws GeneralSecurityException {
        byte[] moved =
                during.resealed("l", OWNER, before.seal("l", OWNER, PLAIN)).orElseThrow();
        assertThat(after.unseal("l", OWNER, moved)).isEqualTo(PLAIN);
        assertThat(during.resealed("l", OWNER, moved)).isEmpty();
    }

    @Test
    void macsAndCursorsOfTheAlternateCountUntilItIsDropped() {
        assertThat(during.verifies("l", "v", before.mac("l", "v"))).isTrue();
        assertThat(during.verifies("l", "w", before.mac("l", "v"))).isFalse();
        assertThat(after.verifies("l", "v", before.mac("l", "v"))).isFalse();
        assertThat(after.verifies("l", "v", during.mac("l", "v"))).isTrue();

        String cursor = before.cursors().seal("list", "p");
        assertThat(during.cursors().open("list", cursor)).isEqualTo("p");
        assertThat(after.cursors().open("list", during.cursors().seal("list", "p")))
                .isEqualTo("p");
        assertThatThrownBy(() -> after.cursors().open("list", cursor)).isInstanceOf(ProblemException.class);
    }

    @Test
    void blankAlternateIsNoneAndABadOneIsNamed() {
        assertThat(after.hasAlternate()).isFalse();
        for (String bad : new String[] {"AAAA", "not base64!"}) {
            assertThatThrownBy(() -> new Secrets(QuickProfile.SECRET, Optional.of(bad)))
                    .hasMessageStartingWith("penstock.session.secret-alternate must be 32 bytes");
        }
    }
}
