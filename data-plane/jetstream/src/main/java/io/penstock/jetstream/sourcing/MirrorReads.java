package io.penstock.jetstream.sourcing;

import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.state.cut.CutConfig;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamSource;
import java.util.Map;

/**
 * Lets a mirror with {@code mirror_direct} answer direct gets in its origin's name, in a cluster or region. While a stream of that name
 * answers, the mirror does not: it is no nearer, and its answers may be older. The mirror of an external origin never does,
 * because it does not hear of removals. Owned by the loop.
 */
public final class MirrorReads {
    /** Stands for {@code GET} in a request that a mirror is to answer. No client can send it, because it has a space. */
    public static final String VERB = "FOR ORIGIN";

    private static final String GET = "$JS.API.DIRECT.GET.";
    private static final String QUEUE = "_sys_";

    /** A mirror that is known to miss more messages does not answer. */
    private static final int MAX_LAG = 10;

    /** Allows for the time that the origin's last word took to arrive and be noticed. */
    private static final long TRANSIT_NANOS = 1_000_000_000L;

    private final StreamLeader stream;
    private final Interest gets;

    MirrorReads(StreamLeader stream) {
        this.stream = stream;
        this.gets = new Interest(stream.account(), stream.group(), QUEUE);
    }

    /** The subject under which a mirror takes a direct get that names its origin. */
    public static String subject(String asked, String mirror) {
        int rest = asked.indexOf('.', GET.length());
        return "$JS.API.DIRECT." + VERB + "." + Subjects.fromUtf8(mirror) + (rest < 0 ? "" : asked.substring(rest));
    }

    /** Whether a stream, which may be null, is a mirror that may answer for its origin. */
    public static boolean answers(StreamLeader mirror) {
        SourceLinks links = mirror == null ? null : mirror.feature(SourceLinks.class);
        Progress link = links == null ? null : links.peekMirror();
        return link != null
                && mirror.machine().config().mirrorDirect()
                && mirror.machine().config().mirror().external() == null
                && !MirrorRemovals.keepsRemoved(mirror.machine())
                && (link.lag() <= MAX_LAG
                        || (links.feed() != null && links.feed().keepsUp()))
                && (link.connected() || mirror.machine().store().state().lastSequence() > 0);
    }

    /**
     * Whether a mirror that {@link #answers} may lack what its origin acknowledged at this moment of the steady clock. The
     * mirror of a deleted origin is exempt, because that has nothing newer.
     */
    public static boolean mayLack(StreamLeader mirror, long ackedAt) {
        Progress link = mirror.feature(SourceLinks.class).peekMirror();
        StreamSource origin = mirror.machine().config().mirror();
        return new StreamLookup(mirror.group(), mirror.account()).exists(origin.name())
                && link.completeAtSteady() < ackedAt + TRANSIT_NANOS;
    }

    void update() {
        if (!stream.group().loopContext().distributed() || !answers(stream) || originAnswers() || lacksPart()) {
            stop();
        } else {
            String subject =
                    GET + Subjects.fromUtf8(stream.machine().config().mirror().name());
            String mirror = stream.name();
            InternalHandler handler = message -> stream.requests().request(message, subject(message.subject(), mirror));
            gets.only(Map.of(subject, handler, subject + ".>", handler));
        }
    }

    private boolean originAnswers() {
        Progress link = stream.feature(SourceLinks.class).peekMirror();
        StreamSource origin = stream.machine().config().mirror();
        return new StreamLookup(stream.group(), stream.account()).exists(origin.name()) && !link.unreachable();
    }

    /**
     * Whether the mirror is set up to hold only a part of an origin that is away. It would say that the rest does not exist. A
     * shorter history does not count, because it has each subject's last message.
     */
    private boolean lacksPart() {
        StreamConfig config = stream.machine().config();
        StreamSource from = config.mirror();
        StreamConfig origin = new StreamLookup(stream.group(), stream.account()).config(from.name());
        return origin != null
                && (!from.filterSubject().isEmpty()
                        || !from.subjectTransforms().isEmpty()
                        || config.subjectTransform() != null
                        || from.optStartSeq() > 1
                        || from.optStartTime() != null
                        || config.retention() != RetentionPolicy.LIMITS
                        || CutConfig.hasLongerLimits(
                                origin, config.toBuilder().maxMsgsPerSubject(-1).build()));
    }

    void stop() {
        gets.none();
    }
}
