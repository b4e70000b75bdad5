package io.penstock.support.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.support.problem.ProblemException;
import java.util.function.BiConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EtagsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                       | 428 | 200 | 200
            *          | 200 | 200 | 200
            "v1", "v2" | 200 | 200 | 200
            "v1"       | 412 | 412 | 412
            W/"v2"     | 412 | 412 | 412
            "v1", *    | 412 | 412 | 200
            """)
    void comparesIfMatchWithTheCurrentTag(String ifMatch, int required, int checked, int lenient) {
        assertThat(status(Etags::require, ifMatch)).isEqualTo(required);
        assertThat(status(Etags::check, ifMatch)).isEqualTo(checked);
        assertThat(status(Etags::checkLeniently, ifMatch)).isEqualTo(lenient);
    }

    private static int status(BiConsumer<String, String> check, String ifMatch) {
        try {
            check.accept(ifMatch, Etags.ofVersion(2));
            return 200;
        } catch (ProblemException refused) {
            return refused.code().status();
        }
    }
}
