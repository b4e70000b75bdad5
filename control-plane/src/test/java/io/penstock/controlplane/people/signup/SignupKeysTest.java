package io.penstock.controlplane.people.signup;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.support.mail.Mailboxes;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SignupKeysTest {
    @Test
    void spellingsOfOneMailboxAreEqual() {
        assertThat(Stream.of(" Ada@Example.com", "ada+1+2@example.com", "\"ada+x\"@example.com.", "ａｄａ@example.com")
                        .map(Mailboxes::canonical))
                .containsOnly("ada@example.com");
        assertThat(Mailboxes.canonical("a.d.a+x@googlemail.com")).isEqualTo("ada@gmail.com");
        assertThat(Mailboxes.canonical("ada@xn--mller-kva.example")).isEqualTo("ada@müller.example");
        assertThat(Mailboxes.canonical("a.da@example.com")).isEqualTo("a.da@example.com");
    }

    @Test
    void networkIsASlash24OrASlash48() {
        assertThat(SignupLimits.network("192.0.2.1"))
                .isEqualTo(SignupLimits.network("192.0.2.254"))
                .isEqualTo(SignupLimits.network("::ffff:192.0.2.7"))
                .isNotEqualTo(SignupLimits.network("192.0.3.1"));
        assertThat(SignupLimits.network("2001:db8:1:2::1"))
                .isEqualTo(SignupLimits.network("2001:db8:1:ffff::9%3"))
                .isNotEqualTo(SignupLimits.network("2001:db8:2::1"));
        assertThat(SignupLimits.network(null)).isEqualTo(SignupLimits.network("no address"));
    }
}
