package io.penstock.controlplane.platform.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.support.sql.Sql;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.util.Base64;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class PersistentMacsTest {
    @Test
    void macOfAnEarlierReleaseOutlastsRotationsAndAStartWithAWrongSecret() {
        String first = secret();
        String second = secret();
        String third = secret();
        byte[] stored = new Secrets(first).mac("mailbox", "a@b.test");

        assertThat(start(first, second)).isEqualTo(stored);
        assertThat(start(second, "")).isNotEqualTo(stored);
        assertThat(start(second, first)).isEqualTo(stored);
        assertThat(start(second, "")).isEqualTo(stored);
        assertThat(start(third, second)).isEqualTo(stored);
        assertThat(start(third, "")).isEqualTo(stored);
    }

    private static byte[] start(String secret, String alternate) {
        return new PersistentMacs(
                        new Secrets(secret, Optional.of(alternate)),
                        CDI.current().select(Tenancy.class).get(),
                        CDI.current().select(Sql.class).get())
                .mac(PersistentMacs.Purpose.MAILBOX, "a@b.test");
    }

    private static String secret() {
        return Base64.getEncoder().encodeToString(new Secrets(QuickProfile.SECRET).random(32));
    }
}
