package io.penstock.controlplane.tenants.account;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubjectMappingTest {
    @ParameterizedTest
    @CsvSource({"1000,", "1001, mappings"})
    void anAccountHasAThousandMappings(int count, String field) {
        var to = List.of(new SubjectMapping.Destination("b", null, null));
        var mappings = IntStream.range(0, count)
                .mapToObj(i -> new SubjectMapping("a." + i, to))
                .toList();
        assertThat(refusal(() -> SubjectMapping.checked(mappings))).isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource({
        "1, east,",
        "2, east, mappings[0].destinations",
        "100, west,",
        "0, west, mappings[0].destinations[1].weight"
    })
    void weightsAddUpToAHundredInEachCluster(long weight, String cluster, String field) {
        var to = List.of(
                new SubjectMapping.Destination("b", 99L, "east"), new SubjectMapping.Destination("c", weight, cluster));
        assertThat(refusal(() -> SubjectMapping.checked(List.of(new SubjectMapping("a", to)))))
                .isEqualTo(field);
    }

    @ParameterizedTest
    @CsvSource({
        "b.*, c.$1,",
        "a, c, mappings[1].subject",
        "$SYS.a, c, mappings[1].subject",
        "b, c..d, mappings[1].destinations[0].subject",
        "b, , mappings[1].destinations[0].subject"
    })
    void aSubjectOfTheAccountIsMappedOnceAndToASubject(String subject, String destination, String field) {
        var mappings = List.of(
                new SubjectMapping("a", List.of(new SubjectMapping.Destination("z", null, null))),
                new SubjectMapping(subject, List.of(new SubjectMapping.Destination(destination, null, null))));
        assertThat(refusal(() -> SubjectMapping.checked(mappings))).isEqualTo(field);
    }
}
