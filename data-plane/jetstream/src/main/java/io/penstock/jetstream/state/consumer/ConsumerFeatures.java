package io.penstock.jetstream.state.consumer;

import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.text.WorkerSettings;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * What a consumer's metadata switches on.
 *
 * @param deadLetterSubject where messages go that are given up; empty for nowhere
 * @param keyToken the subject token, counted from 1, whose values take turns; 0 for none
 * @param keyLimit how many messages of a key may be with workers; 0 for one, in strict order
 * @param holdNanos how long a connected worker may keep a message; 0 when only ack_wait applies
 * @param nakDelays the delays of plain naks, by delivery count
 * @param rateGapNanos the time between two deliveries; 0 without a rate
 */
public record ConsumerFeatures(
        String deadLetterSubject,
        int keyToken,
        int keyLimit,
        long holdNanos,
        List<Duration> nakDelays,
        long rateGapNanos) {
    public static final String PREFIX = "penstock.";
    public static final String DEAD_LETTER_SUBJECT = "penstock.dead_letter_subject";
    public static final String KEY_TOKEN = "penstock.key_token";
    public static final String KEY_LIMIT = "penstock.key_limit";
    public static final ConsumerFeatures NONE = new ConsumerFeatures("", 0, 0, 0, List.of(), 0);

    private static final int MOST_KEY_TOKEN = 255;
    private static final int MOST_KEY_LIMIT = 1_000;
    private static final int MOST_SUBJECT_BYTES = 1_024;
    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,9}");

    /** The features of a stored consumer. An earlier release stored any metadata; what is not valid is off. */
    public static ConsumerFeatures of(ConsumerConfig config) {
        String subject = config.metadata().get(DEAD_LETTER_SUBJECT);
        String token = config.metadata().get(KEY_TOKEN);
        String hold = config.metadata().get(WorkerSettings.HOLD_KEY);
        String delays = config.metadata().get(WorkerSettings.NAK_DELAY_KEY);
        String limit = config.metadata().get(KEY_LIMIT);
        String rate = config.metadata().get(WorkerSettings.RATE_KEY);
        if (subject == null && token == null && hold == null && delays == null && rate == null) {
            return NONE;
        }
        return new ConsumerFeatures(
                subject == null ? "" : orElse(() -> subject(subject.strip(), config), ""),
                token == null ? 0 : orElse(() -> token(token.strip(), config), 0),
                limit == null ? 0 : orElse(() -> limit(limit.strip(), config), 0),
                hold == null ? 0 : orElse(() -> hold(hold, config), 0L),
                delays == null ? List.of() : orElse(() -> delays(delays, config), List.of()),
                rate == null ? 0 : orElse(() -> rateGap(rate), 0L));
    }

    private static <T> T orElse(Supplier<T> value, T off) {
        try {
            return value.get();
        } catch (JsException e) {
            return off;
        }
    }

    /**
     * Checks the {@code penstock.} metadata that a request adds or changes.
     *
     * @param stored the consumer's present metadata, which stays acceptable as it is
     * @throws JsException when it is not valid, or does not fit the rest of the configuration
     */
    public static void check(ConsumerConfig config, Map<String, String> stored) {
        new TreeMap<>(config.metadata()).forEach((key, value) -> {
            if (Objects.equals(value, stored.get(key))
                    || !key.strip().toLowerCase(Locale.ROOT).startsWith(PREFIX)) {
                return;
            }
            switch (key) {
                case DEAD_LETTER_SUBJECT -> subject(value.strip(), config);
                case KEY_TOKEN -> token(value.strip(), config);
                case KEY_LIMIT -> limit(value.strip(), config);
                case WorkerSettings.RATE_KEY -> rateGap(value);
                case WorkerSettings.HOLD_KEY -> hold(value, config);
                case WorkerSettings.NAK_DELAY_KEY -> delays(value, config);
                case WorkerSettings.MANAGED_FIELDS_KEY -> {
                    // ManagedFields checks the list.
                }
                default ->
                    throw invalid("\"" + key + "\" is not known; the keys are " + DEAD_LETTER_SUBJECT + ", " + KEY_TOKEN
                            + ", " + KEY_LIMIT + ", " + WorkerSettings.HOLD_KEY + ", " + WorkerSettings.NAK_DELAY_KEY
                            + " and " + WorkerSettings.RATE_KEY);
            }
        });
        if (stored.containsKey(KEY_TOKEN) && config.metadata().containsKey(KEY_LIMIT)) {
            requireToken(config);
        }
    }

    /** Refuses to add or change a key that a leader of release 0.6.0 would ignore. */
    public static void checkForOlderNodes(ConsumerConfig config, Map<String, String> stored) {
        for (String key : List.of(KEY_LIMIT, WorkerSettings.RATE_KEY)) {
            String value = config.metadata().get(key);
            if (value != null && !value.equals(stored.get(key))) {
                throw invalid(key + " needs release 0.7.0 on all nodes of all regions");
            }
        }
    }

    private static String subject(String subject, ConsumerConfig config) {
        if (!isTarget(subject)) {
            throw invalid(
                    DEAD_LETTER_SUBJECT + " must be one subject without wildcards or spaces, not \"" + subject + "\"");
        }
        if (!ConsumerRules.takesAcks(config)) {
            throw invalid(DEAD_LETTER_SUBJECT + " needs ack policy explicit or all");
        }
        if (config.memStorage()) {
            throw invalid(
                    DEAD_LETTER_SUBJECT + " can not be used with mem_storage, which may lose waiting dead letters");
        }
        return subject;
    }

    /** Whether dead letters or redriven messages can be stored under this subject. */
    public static boolean isTarget(String subject) {
        String wire = Subjects.fromUtf8(subject);
        return wire.length() <= MOST_SUBJECT_BYTES
                && Subjects.isValidLiteral(wire)
                && subject.chars().noneMatch(c -> Character.isSpaceChar(c) || Character.isISOControl(c) || c == 0xFEFF);
    }

    private static int token(String text, ConsumerConfig config) {
        int token = DIGITS.matcher(text).matches() ? Integer.parseInt(text) : 0;
        if (token < 1 || token > MOST_KEY_TOKEN) {
            throw invalid(KEY_TOKEN + " must be the position of a subject token, from 1 to " + MOST_KEY_TOKEN
                    + ", not \"" + text + "\"");
        }
        if (config.ackPolicy() != AckPolicy.EXPLICIT) {
            throw invalid(KEY_TOKEN + " needs ack policy explicit");
        }
        return token;
    }

    private static int limit(String text, ConsumerConfig config) {
        int limit = DIGITS.matcher(text).matches() ? Integer.parseInt(text) : 0;
        if (limit < 1 || limit > MOST_KEY_LIMIT) {
            throw invalid(
                    KEY_LIMIT + " must be a number of messages from 1 to " + MOST_KEY_LIMIT + ", not \"" + text + "\"");
        }
        requireToken(config);
        token(config.metadata().get(KEY_TOKEN).strip(), config);
        return limit;
    }

    private static void requireToken(ConsumerConfig config) {
        if (!config.metadata().containsKey(KEY_TOKEN)) {
            throw invalid(KEY_LIMIT + " needs " + KEY_TOKEN + ", which says where the key is in the subject");
        }
    }

    private static long rateGap(String text) {
        return parsed(() -> WorkerSettings.rateGap(text)).toNanos();
    }

    private static long hold(String text, ConsumerConfig config) {
        if (config.ackPolicy() != AckPolicy.EXPLICIT) {
            throw invalid(WorkerSettings.HOLD_KEY + " needs ack policy explicit");
        }
        return parsed(() -> WorkerSettings.hold(text)).toNanos();
    }

    private static List<Duration> delays(String text, ConsumerConfig config) {
        if (!ConsumerRules.takesAcks(config)) {
            throw invalid(WorkerSettings.NAK_DELAY_KEY + " needs ack policy explicit or all");
        }
        return parsed(() -> WorkerSettings.nakDelays(text));
    }

    private static <T> T parsed(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException e) {
            throw invalid(e.getMessage());
        }
    }

    /** The error for metadata that can not be accepted. */
    public static JsException invalid(String cause) {
        return new JsException(new ApiError(400, JsError.CONSUMER_CREATE.code(), "consumer metadata " + cause));
    }

    public boolean holds() {
        return holdNanos > 0;
    }

    /** The delay of a plain nak; {@code deliveries} counts from 1. */
    public long nakDelayNanos(int deliveries) {
        return nakDelays.isEmpty()
                ? 0
                : nakDelays.get(Math.min(deliveries, nakDelays.size()) - 1).toNanos();
    }

    public boolean hasDeadLetters() {
        return !deadLetterSubject.isEmpty();
    }

    /** The key of a wire subject. Subjects with too few tokens share the empty key. */
    public String keyOf(String subject) {
        int from = 0;
        for (int token = 1; token < keyToken; token++) {
            from = subject.indexOf('.', from) + 1;
            if (from == 0) {
                return "";
            }
        }
        int end = subject.indexOf('.', from);
        return subject.substring(from, end < 0 ? subject.length() : end);
    }
}
