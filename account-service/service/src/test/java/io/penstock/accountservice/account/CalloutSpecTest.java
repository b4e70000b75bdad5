package io.penstock.accountservice.account;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CalloutSpecTest {
    @Test
    void aCalloutHasAServiceUserACurveKeyAndAtMostAHundredTargets() {
        List<String> ids = IntStream.range(0, 101).mapToObj(i -> "acc_" + i).toList();
        CalloutSpec.check(
                new CalloutSpec("user", NKeys.encodePublicKey(KeyType.CURVE, new byte[32]), ids.subList(0, 100)));

        refused(new CalloutSpec("user", null, ids), "target_account_ids");
        refused(new CalloutSpec("user", null, List.of("a", "b,c")), "target_account_ids");
        refused(new CalloutSpec("user", NKeys.encodePublicKey(KeyType.USER, new byte[32]), null), "xkey");
        refused(new CalloutSpec("", null, null), "service_user_id");
    }

    private static void refused(CalloutSpec spec, String field) {
        assertThatThrownBy(() -> CalloutSpec.check(spec))
                .isInstanceOf(ProblemException.class)
                .hasMessageContaining(field);
    }
}
