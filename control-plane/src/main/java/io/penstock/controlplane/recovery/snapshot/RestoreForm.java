package io.penstock.controlplane.recovery.snapshot;

import static io.penstock.support.problem.ProblemException.invalid;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.delivery.deadletter.DeadLetterPlaces;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.protocol.jetstream.ServerNotes;
import java.util.List;

/** The configuration of a stream that is made from a snapshot. Pure. */
final class RestoreForm {
    /** What would take messages in, send them out, remove them or reserve storage. */
    private static final List<String> ACTIVE = List.of(
            "subjects",
            "subject_transform",
            "republish",
            "mirror",
            "mirror_direct",
            "sources",
            "allow_msg_schedules",
            "max_age",
            "max_bytes");

    private RestoreForm() {}

    static void requireStreamName(String field, String name) {
        if (!Names.isBrokerName(name)) {
            throw invalid(field, "pattern", Names.BROKER_RULE);
        }
        if (StreamKind.storesSnapshot(name)) {
            throw invalid(field, "reserved", "this is the name of a stream that stores a snapshot");
        }
    }

    /** A smaller limit would drop restored messages. */
    static void requireRoom(Long maxBytes, long streamBytes) {
        long least = Math.max(1, streamBytes);
        if (maxBytes != null && maxBytes != -1 && maxBytes < least) {
            throw invalid(
                    "max_bytes", "range", "at least " + least + " bytes, to hold the snapshot, or -1 for no limit");
        }
    }

    /** A bucket's messages carry its name in their subjects, so clients would find nothing in a bucket of another name. */
    private static void requireSameBucket(String origin, SnapshotResource.SnapshotRestoreRequest form) {
        if (!form.name().equals(origin)) {
            throw invalid(
                    "name",
                    "reserved",
                    "a bucket can only be restored from its own snapshot; use " + origin
                            + ", or a name without KV_ and OBJ_");
        }
        if (form.subjects() != null) {
            throw invalid("subjects", "bucket", "a bucket keeps its subjects; leave this out");
        }
        if (Boolean.FALSE.equals(form.keepSettings())) {
            throw invalid("keep_settings", "bucket", "a bucket keeps its settings; leave this out");
        }
    }

    /** Without {@code keep_settings} a plain stream is a quiet copy that can stand beside its origin. */
    static ObjectNode config(String snapshot, ObjectNode taken, SnapshotResource.SnapshotRestoreRequest form) {
        requireStreamName("name", form.name());
        ObjectNode config = taken.deepCopy().put("name", form.name());
        if (StreamKind.of(form.name()) != StreamKind.STREAM) {
            requireSameBucket(FailoverMetadata.firstName(taken), form);
        } else if (!Boolean.TRUE.equals(form.keepSettings())) {
            config.remove(ACTIVE);
            config.withObjectProperty("metadata").remove(DeadLetterPlaces.MARK);
        }
        if (form.subjects() != null) {
            if (form.subjects().stream().anyMatch(subject -> subject == null || !SubjectPatterns.isPattern(subject))) {
                throw invalid("subjects", "pattern", "subjects such as orders.copy.>");
            }
            form.subjects().forEach(config.putArray("subjects")::add);
        }
        if (form.maxBytes() != null) {
            config.put("max_bytes", form.maxBytes());
        }
        ObjectNode metadata = config.withObjectProperty("metadata").put(StreamInfo.RESTORED_FROM, snapshot);
        metadata.properties().removeIf(entry -> ServerNotes.isWrittenAnew(entry.getKey()));
        metadata.remove(FailoverMetadata.INTERNAL).remove(FailoverMetadata.ENABLED);
        return config;
    }
}
