package io.penstock.controlplane.streams.stream;

import io.penstock.support.problem.ProblemException;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds the field to the broker's refusal of a configuration. The NATS protocol has only a code and a description. */
public final class RefusedSettings {
    private static final Pattern METADATA_SETTING = Pattern.compile("(?:stream|consumer) metadata penstock\\."
            + "(archive_after|local_bytes|dead_letter_subject|key_token|key_limit|hold|nak_delay|rate)\\b");

    /** Most mistakes in a stream share one code, so the start of nats-server's description tells them apart. */
    private static final Map<String, String> BY_DESCRIPTION = Map.ofEntries(
            Map.entry("max age ", "max_age"),
            Map.entry("duplicates window ", "duplicate_window"),
            Map.entry("discard new per subject ", "discard_new_per_subject"),
            Map.entry("subject delete marker ", "subject_delete_marker_ttl"),
            Map.entry("counter stream ", "allow_msg_counter"),
            Map.entry("message scheduling ", "allow_msg_schedules"),
            Map.entry("async persist mode ", "persist_mode"),
            Map.entry("maximum replicas ", "num_replicas"),
            Map.entry("subject \"", "subjects"),
            Map.entry("too many subjects", "subjects"),
            Map.entry("subjects that overlap ", "subjects"),
            Map.entry("capturing all subjects ", "subjects"),
            Map.entry("stream configuration for republish ", "republish"),
            Map.entry("stream description ", "description"),
            Map.entry("stream metadata exceeds ", "metadata"));

    private RefusedSettings() {}

    static <T> T ofStream(StreamKind kind, Supplier<T> call) {
        return naming(call, kind == StreamKind.STREAM ? RefusedSettings::streamField : RefusedSettings::bucketField);
    }

    public static <T> T ofConsumer(Supplier<T> call) {
        return naming(call, RefusedSettings::consumerField);
    }

    private static <T> T naming(Supplier<T> call, BiFunction<Integer, String, String> fieldOf) {
        try {
            return call.get();
        } catch (ProblemException refused) {
            String field = refused.code().status() < 500
                            && refused.invalidParameters().isEmpty()
                            && refused.params().get("err_code") instanceof Integer code
                    ? fieldOf.apply(code, String.valueOf(refused.params().get("description")))
                    : null;
            throw field == null ? refused : refused.at(field, "broker");
        }
    }

    private static String streamField(int code, String description) {
        return switch (code) {
            case 10058 -> "name";
            case 10065 -> "subjects";
            case 10028, 10047, 10113, 10122 -> "max_bytes";
            case 10074, 10120 -> "num_replicas";
            case 10055, 10142, 10150, 10151, 10154 -> "mirror";
            case 10140, 10141 -> "sources";
            case 10155, 10156 -> "subject_transform";
            case 10186, 10187 -> "allow_msg_schedules";
            default ->
                BY_DESCRIPTION.entrySet().stream()
                        .filter(start -> description.startsWith(start.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElseGet(() -> metadataField(description));
        };
    }

    private static String bucketField(int code, String description) {
        String field = streamField(code, description);
        return switch (field) {
            case "max_age", "duplicate_window" -> "ttl";
            case "subject_delete_marker_ttl" -> "limit_marker_ttl";
            case "subjects" -> "name";
            case null, default -> field;
        };
    }

    private static String consumerField(int code, String description) {
        return switch (code) {
            case 10013, 10105, 10148 -> "name";
            case 10093, 10099, 10100, 10136, 10138, 10139 -> "filter_subjects";
            case 10012 ->
                description.contains("filter") && description.startsWith("too many ")
                        ? "filter_subjects"
                        : metadataField(description);
            case 10079, 10081, 10112 -> "deliver_subject";
            case 10082, 10121 -> "max_ack_pending";
            case 10084, 10098 -> "ack_policy";
            case 10101 -> "deliver_policy";
            case 10080, 10087 -> "max_waiting";
            case 10083, 10088, 10108 -> "idle_heartbeat";
            case 10086 -> "rate_limit_bps";
            case 10095 -> "sample_freq";
            case 10107 -> "description";
            case 10114, 10125 -> "max_batch";
            case 10115 -> "max_expires";
            case 10116 -> "max_deliver";
            case 10126, 10134 -> "num_replicas";
            case 10135 -> "metadata";
            case 10153 -> "inactive_threshold";
            case 10159, 10161, 10162, 10178, 10196 -> "priority_groups";
            case 10183 -> "ack_wait";
            case 10184 -> "backoff";
            case 10197 -> "priority_timeout";
            default -> metadataField(description);
        };
    }

    private static String metadataField(String description) {
        Matcher setting = METADATA_SETTING.matcher(description);
        return setting.lookingAt() ? setting.group(1) : null;
    }
}
