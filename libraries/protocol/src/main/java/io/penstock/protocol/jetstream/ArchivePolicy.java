package io.penstock.protocol.jetstream;

import io.penstock.protocol.Durations;
import io.penstock.protocol.text.ByteSizes;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/**
 * When a stream's messages move to object storage, as its metadata says. Either condition is enough.
 *
 * @param after the age at which a message is archived; null when only the size decides
 * @param localBytes how many bytes of the newest messages may stay out of the archive; 0 when only the age decides
 */
public record ArchivePolicy(Duration after, long localBytes) {
    public static final String AFTER_KEY = "penstock.archive_after";
    public static final String LOCAL_BYTES_KEY = "penstock.local_bytes";
    public static final Duration MIN_AFTER = Duration.ofSeconds(1);
    public static final long MIN_LOCAL_BYTES = 1024;
    public static final long MAX_LOCAL_BYTES = 1L << 50;

    /** The policy of a stream that does not archive. */
    public static final ArchivePolicy NONE = new ArchivePolicy(null, 0);

    private static final int MAX_VALUE_CHARS = 64;
    private static final long ARRIVING_LOCAL_BYTES = 256L << 20;

    /**
     * The policy of an existing stream. It never throws: earlier releases stored any metadata, so settings that would be
     * refused today give {@link #NONE}.
     */
    public static ArchivePolicy of(StreamConfig config) {
        try {
            return obstacle(config) == null ? parse(config.metadata()) : NONE;
        } catch (IllegalArgumentException e) {
            return NONE;
        }
    }

    /** @throws IllegalArgumentException naming the key whose value cannot be read */
    public static ArchivePolicy parse(Map<String, String> metadata) {
        String after = metadata.get(AFTER_KEY);
        String localBytes = metadata.get(LOCAL_BYTES_KEY);
        if (after == null && localBytes == null) {
            return NONE;
        }
        return new ArchivePolicy(after == null ? null : age(after), localBytes == null ? 0 : size(localBytes));
    }

    private static Duration age(String text) {
        String refusal = AFTER_KEY + " must be a time of at least 1s, such as 90m, 12h or 7d";
        try {
            Duration age = Durations.parseTyped(bounded(text)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("(?<!\\p{L})(?:(d)ay|(h)our|(m)inute|(s)econd)s?", "$1$2$3$4"));
            if (age.compareTo(MIN_AFTER) >= 0) {
                return age;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(refusal, e);
        }
        throw new IllegalArgumentException(refusal);
    }

    private static long size(String text) {
        String refusal = LOCAL_BYTES_KEY + " must be a size from 1KiB to 1024TiB, such as 500MB or 2GiB";
        try {
            long bytes = ByteSizes.parse(bounded(text));
            if (bytes >= MIN_LOCAL_BYTES && bytes <= MAX_LOCAL_BYTES) {
                return bytes;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(refusal, e);
        }
        throw new IllegalArgumentException(refusal);
    }

    private static String bounded(String text) {
        if (text.length() > MAX_VALUE_CHARS) {
            throw new IllegalArgumentException("the value is longer than " + MAX_VALUE_CHARS + " characters");
        }
        return text;
    }

    /** The setting that rules out an archive for this stream, or null. */
    public static String obstacle(StreamConfig config) {
        if (config.storage() == StorageType.MEMORY) {
            return "memory storage";
        }
        if (config.allowMsgCounter()) {
            return "allow_msg_counter";
        }
        return config.allowMsgSchedules() ? "allow_msg_schedules" : null;
    }

    public boolean enabled() {
        return after != null || localBytes > 0;
    }

    /** The policy during a restore or a move. It always has an allowance, because the stream may not fit on the disk. */
    public ArchivePolicy whileArriving() {
        return after != null && localBytes == 0 ? new ArchivePolicy(after, ARRIVING_LOCAL_BYTES) : this;
    }

    /** The unarchived bytes at which the stream takes no more messages. */
    public long maxUnarchivedBytes() {
        return localBytes > 0 ? 2 * localBytes : Long.MAX_VALUE;
    }
}
