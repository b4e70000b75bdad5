package io.penstock.jetstream.state.source;

import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.protocol.InvalidTransformException;
import io.penstock.protocol.SubjectTransform;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.NatsHash;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import io.penstock.protocol.jetstream.SubjectTransformConfig;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/** A mirror or source of a stream's configuration, ready for use. Subjects are wire bytes. */
public final class Source {
    /** The key of a mirror, which has only one origin. */
    public static final String MIRROR_KEY = "";

    public static final String HEADER = "Nats-Stream-Source";

    /** In an answer to flow control, names the stream that has stored the jobs. A consumer that the user made does not. */
    public static final String RECEIVER_HEADER = "Penstock-Receiver";

    private final StreamSource config;
    private final String key;
    private final List<SubjectTransform> transforms = new ArrayList<>(0);

    /** The header's text before the origin's sequence, and between that and the subject. */
    private final String beforeSequence;

    private final String beforeSubject;

    private Source(StreamSource config, boolean mirror) {
        this.config = config;
        String origin = originOf(config);
        String mapping = mappingOf(config);
        this.key = mirror ? MIRROR_KEY : keyOf(origin, mapping);
        this.beforeSequence = HEADER + ": " + Subjects.fromUtf8(origin) + " ";
        this.beforeSubject = " " + Subjects.fromUtf8(mapping) + " ";
        for (SubjectTransformConfig transform : config.subjectTransforms()) {
            if (!transform.dest().isEmpty()) {
                try {
                    transforms.add(SubjectTransform.of(
                            Subjects.fromUtf8(orAll(transform.src())), Subjects.fromUtf8(transform.dest())));
                } catch (InvalidTransformException e) {
                    throw new IllegalStateException("source " + config.name() + " has an invalid transform", e);
                }
            }
        }
    }

    /** The mirror or the sources of a checked configuration, by key and in its order. */
    public static Map<String, Source> allOf(StreamConfig stream) {
        if (stream.mirror() != null) {
            return Map.of(MIRROR_KEY, new Source(stream.mirror(), true));
        }
        if (stream.sources().isEmpty()) {
            return Map.of();
        }
        Map<String, Source> all = new LinkedHashMap<>();
        for (StreamSource config : stream.sources()) {
            Source source = new Source(config, false);
            all.put(source.key, source);
        }
        return all;
    }

    /** What tells a source from the stream's others: origin, filters and destinations, as in its header. */
    public static String keyOf(StreamSource config) {
        return keyOf(originOf(config), mappingOf(config));
    }

    private static String keyOf(String origin, String mapping) {
        return origin + " " + mapping;
    }

    /** The part of a key that names the origin. */
    public static String originOf(String key) {
        return key.substring(0, Math.max(0, key.indexOf(' ')));
    }

    public static Set<String> originsOf(Set<String> keys) {
        return keys.stream().map(Source::originOf).collect(Collectors.toSet());
    }

    /** Whether the text is the key of a source, and not of a mirror. */
    public static boolean isKey(String text) {
        return text.split(" ", -1).length == 3 && filtersOf(text).stream().allMatch(Subjects::isValidPattern);
    }

    /** The origin's subjects that the source of a key copies. */
    public static List<String> filtersOf(String key) {
        return List.of(Subjects.fromUtf8(key.split(" ", -1)[1]).split("\f", -1));
    }

    private static String originOf(StreamSource config) {
        return config.name()
                + (config.external() == null
                        ? ""
                        : ":" + NatsHash.of(config.external().api()))
                + (config.consumer() == null
                        ? ""
                        : ":C=" + NatsHash.of(config.consumer().name()));
    }

    private static String mappingOf(StreamSource config) {
        if (config.subjectTransforms().isEmpty()) {
            return orAll(config.filterSubject()) + " >";
        }
        return joined(config, SubjectTransformConfig::src) + " " + joined(config, SubjectTransformConfig::dest);
    }

    private static String joined(StreamSource config, Function<SubjectTransformConfig, String> part) {
        return config.subjectTransforms().stream().map(part).map(Source::orAll).collect(Collectors.joining("\f"));
    }

    /** An empty filter stands for all subjects. */
    public static String orAll(String pattern) {
        return pattern.isEmpty() ? ">" : pattern;
    }

    /** The subject under which a message of the origin is stored. */
    public String map(String subject, IntUnaryOperator random) {
        for (int i = 0; i < transforms.size(); i++) {
            String mapped = transforms.get(i).apply(subject, random);
            if (mapped != null) {
                return mapped;
            }
        }
        return subject;
    }

    /** Writes the header line that tells where a sourced message came from. */
    public void writeHeader(ByteWriter out, long sequence, String subject, String identity) {
        HeaderEdits.number(HeaderEdits.text(out, beforeSequence), sequence);
        HeaderEdits.text(HeaderEdits.text(out, beforeSubject), subject);
        HeaderEdits.endLine(identity.isEmpty() ? out : HeaderEdits.text(out.u8(' '), identity));
    }

    /** At most so many bytes are added to a message, beside a second copy of its subject. */
    public int addedBytes() {
        return isMirror() ? 0 : beforeSequence.length() + beforeSubject.length() + 48;
    }

    /** The hashes that name a copying stream's consumers. All of its sources share them. */
    public record CopyId(String hash, String unsharedName) {
        public static CopyId of(String stream, String account, String domain) {
            String hash = NatsHash.of(stream + " " + account + (domain.isEmpty() ? "" : " " + domain));
            return new CopyId(hash, "JS_SRC_" + NatsHash.of(hash));
        }

        /** The names that its consumers on one origin can have. {@code shared} are its sources there, if it has several. */
        public List<String> names(List<StreamSource> shared) {
            List<String> names = new ArrayList<>(List.of(mirrorName(), unsharedName));
            shared.forEach(source -> names.add(sharedName(keyOf(source))));
            return names;
        }

        private String mirrorName() {
            return "JS_MIRROR_" + hash;
        }

        private String sharedName(String key) {
            return "JS_SRC_" + NatsHash.of(hash + " " + key);
        }
    }

    /**
     * The name of this copy's consumer on the origin.
     *
     * @param shared whether another source of the stream has an origin of the same name
     */
    public String consumerName(CopyId copy, boolean shared) {
        if (isMirror()) {
            return copy.mirrorName();
        }
        return shared ? copy.sharedName(key) : copy.unsharedName;
    }

    /** The subjects that the origin is asked for, as text; empty for all. */
    public List<String> filters() {
        return config.filterSubject().isEmpty()
                ? config.subjectTransforms().stream()
                        .map(SubjectTransformConfig::src)
                        .filter(filter -> !filter.isEmpty())
                        .toList()
                : List.of(config.filterSubject());
    }

    public boolean isMirror() {
        return key.equals(MIRROR_KEY);
    }

    public String key() {
        return key;
    }

    public StreamSource config() {
        return config;
    }
}
