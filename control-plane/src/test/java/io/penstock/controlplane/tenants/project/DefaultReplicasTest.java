package io.penstock.controlplane.tenants.project;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultReplicasTest {
    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "3, 3", "5, 3"})
    void signUpAsksForThreeReplicasWhereThereAreThreeZones(int zones, int minimum) {
        DefaultReplicas replicas = new DefaultReplicas(zones, OptionalInt.empty(), OptionalInt.empty());
        assertThat(replicas.signupMinimum()).isEqualTo(minimum);
    }
}
