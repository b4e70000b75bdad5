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

    /** The codes are those of nats-server's errors.json. */
    @ParameterizedTest
    @CsvSource({
        "STREAM, 10058, name",
        "STREAM, 10065, subjects",
        "STREAM, 10028 10113 10122, max_bytes",
        "STREAM, 10074 10120, num_replicas",
        "STREAM, 10055 10142 10150 10151 10154, mirror",
        "STREAM, 10140 10141, sources",
        "STREAM, 10155 10156, subject_transform",
        "STREAM, 10186 10187, allow_msg_schedules",
        "KV_BUCKET, 10065, name",
        ", 10013 10105 10148, name",
        ", 10093 10099 10136 10138 10139, filter_subjects",
        ", 10079 10081 10112, deliver_subject",
        ", 10082 10121, max_ack_pending",
        ", 10084 10098, ack_policy",
        ", 10101, deliver_policy",
        ", 10080 10087, max_waiting",
        ", 10083 10088 10108, idle_heartbeat",
        ", 10086, rate_limit_bps",
        ", 10095, sample_freq",
        ", 10107, description",
        ", 10114 10125, max_batch",
        ", 10115, max_expires",
        ", 10116, max_deliver",
        ", 10126 10134, num_replicas",
        ", 10135, metadata",
        ", 10153, inactive_threshold",
        ", 10159 10161 10162 10178 10196, priority_groups",
        ", 10183, ack_wait",
        ", 10184, backoff",
        ", 10197, priority_timeout"
    })
    void namesTheFieldOfACode(StreamKind kind, String codes, String field) {
        Stream.of(codes.split(" ", -1)).forEach(code -> namesTheField(kind, Integer.parseInt(code), "", field));
    }
}
