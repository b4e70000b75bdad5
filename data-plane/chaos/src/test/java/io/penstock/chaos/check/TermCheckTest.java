package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.TermCheck.Claim;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TermCheckTest {
    private static final String LOG = """
            [7] [INF] group S-R3F-a: this node leads, term 2
            [7] [INF] group S-R3F-a: this node leads no more
            [7] [INF] group S-R3F-b: this node leads, term 3
            """;

    private static List<String> check(Claim other) {
        List<Claim> claims = new ArrayList<>(TermCheck.claims("n1", LOG));
        claims.add(other);
        Violations violations = new Violations();
        TermCheck.check(claims, violations);
        return violations.list();
    }

    @Test
    void tellsGroupsAndTermsApart() {
        assertThat(check(new Claim("S-R3F-a", 3, "n2"))).isEmpty();
        assertThat(check(new Claim("S-R3F-a", 2, "n1"))).isEmpty();
    }

    @Test
    void findsTwoLeadersOfOneTerm() {
        assertThat(check(new Claim("S-R3F-a", 2, "n2"))).containsExactly("I10: term 2 of S-R3F-a was led by [n1, n2]");
    }
}
