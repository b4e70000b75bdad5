package io.penstock.controlplane.streams.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RefusedSettingsTest {
    /** A row without a kind is a consumer's. */
    @ParameterizedTest
    @CsvSource({
        "STREAM, 10047, insufficient storage resources available, max_bytes",
        "STREAM, 10052, max age needs to be >= 100ms, max_age",
        "KV_BUCKET, 10052, max age needs to be >= 100ms, ttl",
        "STREAM, 10052, stream metadata penstock.archive_after needs archive storage, archive_after",
        "KV_BUCKET, 10027, maximum number of streams reached,",
        ", 10100, filtered consumer not unique on workqueue stream, filter_subjects",
        ", 10012, consumer metadata penstock.hold must be a time, hold",
        ", 10047, insufficient storage resources available,"
    })
    void namesTheField(StreamKind kind, int code, String description, String field) {
        Supplier<Void> call = () -> {
            throw ProblemException.of(ErrorCode.BROKER_REJECTED, "No.")
                    .param("err_code", code)
                    .param("description", description);
        };
        ProblemException refused = assertThrows(
                ProblemException.class,
                kind == null ? () -> RefusedSettings.ofConsumer(call) : () -> RefusedSettings.ofStream(kind, call));
        assertThat(refused.code()).isEqualTo(ErrorCode.BROKER_REJECTED);
        assertThat(refused.invalidParameters().stream().map(ProblemException.InvalidParameter::field))
                .containsExactlyElementsOf(Stream.ofNullable(field).toList());
    }
}
