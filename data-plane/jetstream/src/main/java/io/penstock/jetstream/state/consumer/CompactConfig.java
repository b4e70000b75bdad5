package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.jetstream.ConsumerConfig;
import java.util.Map;

/** Keeps the configuration of a consumer small on the heap, and estimates what remains. */
final class CompactConfig {
    private static final Map<String, String> USUAL_METADATA = Map.of(ConsumerRules.REQUIRED_LEVEL, "0");
    private static final int RECORD_BYTES = 168;
    private static final int STRING_BYTES = 48;

    /** The filter's share, and the entry of the filter index. */
    private static final int PATTERN_BYTES = 64;

    /** What a pattern of a list takes beyond that: its entries in the filter's set and in the leader's index. */
    private static final int LISTED_PATTERN_BYTES = 48;

    private CompactConfig() {}

    /** An equal configuration that shares its names and the usual metadata. */
    static ConsumerConfig of(String name, ConsumerConfig config) {
        return config.toBuilder()
                .name(name.equals(config.name()) ? name : config.name())
                .durableName(name.equals(config.durableName()) ? name : config.durableName())
                .metadata(USUAL_METADATA.equals(config.metadata()) ? USUAL_METADATA : config.metadata())
                .build();
    }

    /** The heap of a compact configuration, with the consumer's name. */
    static int memoryBytes(String name, ConsumerConfig config) {
        int bytes = RECORD_BYTES + text(name) + text(config.description()) + text(config.sampleFreq());
        bytes += text(config.deliverSubject())
                + text(config.deliverGroup())
                + 24 * config.backoff().size();
        bytes += PATTERN_BYTES + text(config.filterSubject());
        for (String group : config.priorityGroups()) {
            bytes += text(group);
        }
        for (String subject : config.filterSubjects()) {
            bytes += PATTERN_BYTES + LISTED_PATTERN_BYTES + text(subject);
        }
        if (!USUAL_METADATA.equals(config.metadata())) {
            bytes += 32 * ConsumerFeatures.of(config).nakDelays().size();
            for (Map.Entry<String, String> entry : config.metadata().entrySet()) {
                bytes += 16 + text(entry.getKey()) + text(entry.getValue());
            }
        }
        return bytes;
    }

    private static int text(String text) {
        return text.isEmpty() ? 0 : STRING_BYTES + text.length();
    }
}
