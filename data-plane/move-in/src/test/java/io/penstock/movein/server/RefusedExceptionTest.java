package io.penstock.movein.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedExceptionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            10008 | JetStream system temporarily unavailable                                | true
            10118 | stream is offline                                                       | true
            10023 | insufficient resources: stream is offline                               | true
            10023 | insufficient resources: stream is offline: region "west" is unreachable | true
            10023 | insufficient resources                                                  | false
            10059 | stream not found                                                        | false
            """)
    void anOfflineStreamIsAwaitedButALimitIsNot(int code, String description, boolean passing) {
        JsonNode error =
                JsonNodeFactory.instance.objectNode().put("err_code", code).put("description", description);
        assertThat(new RefusedException("target", "CONSUMER.CREATE.S.c", error).isPassing())
                .isEqualTo(passing);
    }
}
