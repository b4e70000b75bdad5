package io.penstock.controlplane.snapshot;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.broker.MetadataFlag;
import io.penstock.controlplane.problem.ErrorCode;
import io.penstock.controlplane.problem.ProblemException;
import io.penstock.controlplane.stream.StreamKind;
import io.penstock.controlplane.web.Names;
import io.penstock.controlplane.web.SubjectPatterns;
import java.util.List;

/** The configuration of a stream that is made from a snapshot. Pure. */
final class RestoreForm {
    /** In the metadata of a restored stream: the snapshot's id. */
    static final String ORIGIN_KEY = "penstock.restored_from";

    /** What would take messages in, send them out or remove them. */
    private static final List<String> ACTIVE = List.of(
            "subjects",
            "subject_transform",
            "republish",
            "mirror",
            "mirror_direct",
            "sources",
            "allow_msg_schedules",
            "max_age");

    private RestoreForm() {}

    /** A bucket's messages carry the bucket's name in their subjects, so they are of no use under another name. */
    static void requirePlainStream(String field, String name) {
        if (!Names.isBrokerName(name)) {
            throw ProblemException.invalidField(ErrorCode.VALIDATION_FAILED, field, "pattern", Names.BROKER_RULE);
        }
        if (StreamKind.of(name) != StreamKind.STREAM || StreamKind.storesSnapshot(name)) {
            throw ProblemException.invalidField(
                    ErrorCode.VALIDATION_FAILED,
                    field,
                    "reserved",
                    "snapshots are for streams; this is the name of a bucket's or a snapshot's stream");
        }
    }

    /** Without {@code keep_settings} the stream is a quiet copy that can stand beside its origin. */
    static ObjectNode config(String snapshot, ObjectNode taken, SnapshotResource.SnapshotRestoreRequest form) {
        requirePlainStream("name", form.name());
        ObjectNode config = taken.deepCopy().put("name", form.name());
        if (!Boolean.TRUE.equals(form.keepSettings())) {
            config.remove(ACTIVE);
        }
        if (form.subjects() != null) {
            if (form.subjects().stream().anyMatch(subject -> subject == null || !SubjectPatterns.isPattern(subject))) {
                throw ProblemException.invalidField(
                        ErrorCode.VALIDATION_FAILED, "subjects", "pattern", "subjects such as orders.copy.>");
            }
            form.subjects().forEach(config.putArray("subjects")::add);
        }
        ObjectNode metadata = config.withObjectProperty("metadata").put(ORIGIN_KEY, snapshot);
        metadata.properties().removeIf(entry -> entry.getKey().startsWith("_nats."));
        metadata.remove(MetadataFlag.PROMOTION_KEY);
        return config;
    }
}
