package io.penstock.jetstream.state;

import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;

/** What came of a record of the log; its proposer is told. */
public sealed interface ApplyResult
        permits ApplyResult.Status,
                ApplyResult.Refused,
                ApplyResult.Stream,
                ApplyResult.Count,
                ApplyResult.Mqtt,
                PublishResult,
                BatchResult,
                FastBatchRecord.Results,
                SourcedRecord.Result,
                ScheduleRecord.Result,
                CheckResult {
    /** The record's stream is not here any more: deleted, or in another group by now. Compared by identity. */
    Refused GONE = new Refused(JsError.STREAM_NOT_FOUND.of());

    /** Outcomes without details. */
    enum Status implements ApplyResult {
        /** The record was applied. */
        DONE,
        /** The message or consumer that the record names is not there. */
        ABSENT,
        /** A checkpoint already contains the record. */
        SKIPPED,
        /** The stream is on its way from one group to another, and nothing changed. */
        MOVING,
        /** The stream waits for a copy, so the outcome on this replica is not known yet. */
        BEHIND;

        public static Status found(boolean there) {
            return there ? DONE : ABSENT;
        }
    }

    /** The record failed, and nothing changed. */
    record Refused(ApiError error) implements ApplyResult {}

    /** The stream that was created, updated or adopted. */
    record Stream(StreamMachine machine) implements ApplyResult {}

    /** The outcome of a {@link RecordType#MQTT} record. */
    record Mqtt(MqttOutcome outcome) implements ApplyResult {}

    /** How many messages were purged, or the sequence that a consumer was set back to. */
    record Count(long value) implements ApplyResult {}
}
