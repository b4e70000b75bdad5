package io.penstock.accountservice.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeRepliesTest {
    @Test
    void anOldMemberThatIsDownKeepsTenantKeysClosed() {
        assertThat(supported(2, member(8), member(8))).contains(false);
        assertThat(supported(3, member(8), member(8))).contains(false);
        assertThat(supported(2, member(0), member(0))).isEmpty();
        assertThat(supported(2, member(0), member(10))).contains(true);
    }

    @Test
    void everyNodeMustAnswerThatItConfinesTenants() {
        assertThat(supported(1, "{\"confines_tenants\":true}")).contains(true);
        assertThat(supported(2, member(10), "{}")).contains(false);
        assertThat(supported(2, member(10))).isEmpty();
    }

    @Test
    void anOldNodeRefusesPasswordsEvenWhileItIsDown() {
        assertThat(refusePasswords("{\"takes_passwords\":true,\"cluster_version\":10}"))
                .isTrue();
        assertThat(refusePasswords("{\"takes_passwords\":true}", member(0))).isTrue();
        assertThat(refusePasswords("{\"takes_passwords\":true,\"cluster_version\":11}"))
                .isFalse();
        assertThat(refusePasswords()).isFalse();
    }

    private static boolean refusePasswords(String... replies) {
        return new NodeReplies(new ObjectMapper())
                .refusePasswords(Stream.of(replies)
                        .map(reply -> reply.getBytes(StandardCharsets.UTF_8))
                        .toList());
    }

    private static String member(int clusterVersion) {
        return "{\"confines_tenants\":true,\"cluster_version\":" + clusterVersion + "}";
    }

    private static Optional<Boolean> supported(int expected, String... replies) {
        return new NodeReplies(new ObjectMapper())
                .supportTenantKeys(
                        Stream.of(replies)
                                .map(reply -> reply.getBytes(StandardCharsets.UTF_8))
                                .toList(),
                        expected);
    }
}
