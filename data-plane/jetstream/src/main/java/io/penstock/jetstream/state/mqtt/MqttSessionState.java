package io.penstock.jetstream.state.mqtt;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * One session or shared group. It needs the queued messages after its cursor that a subscription covers, and those in
 * flight. Applying a record may replace this object, so keep its id across turns.
 */
public final class MqttSessionState {
    /** Bounds the subscriptions, and separately the {@link #ended} ones. */
    public static final int MAX_FILTERS = 1_000;

    private static final int FIXED_BYTES = 700;
    private static final int PATTERN_BYTES = 500;
    private static final int ROW_BYTES = 48;
    private static final int ENCODED_FIXED_BYTES = 112;
    private static final int ENCODED_OWNER_BYTES = 64;
    private static final int ENCODED_ROW_BYTES = 16;

    private static final int FLIGHT_WIDTH = 3;
    private static final int KIND = 1;
    private static final int PACKET_ID = 2;

    private final long id;
    private final String name;
    private final boolean group;
    private final LongTable inFlight;
    final InboundPublishes inbound;

    MqttAttachment attachment;

    /** How many snapshots the table had taken when this object entered it. */
    int snapshot;

    private List<MqttSubscription> subscriptions = List.of();
    private List<MqttSubscription> ended = List.of();
    private List<MqttSubscription> queued = List.of();
    private SubjectFilter filter;
    private int patterns;
    private int subscriptionBytes;
    private int subscriptionHash;
    private long cursor;
    private int lastPacketId;

    MqttSessionState(long id, String name, boolean group, MqttAttachment attachment) {
        this.id = id;
        this.name = name;
        this.group = group;
        this.attachment = attachment;
        this.inFlight = LongTable.ofWidth(FLIGHT_WIDTH);
        this.inbound = new InboundPublishes();
    }

    MqttSessionState(MqttSessionState other) {
        id = other.id;
        name = other.name;
        group = other.group;
        attachment = other.attachment;
        inFlight = other.inFlight.copy();
        inbound = new InboundPublishes(other.inbound);
        cursor = other.cursor;
        lastPacketId = other.lastPacketId;
        subscribe(other.all());
    }

    /** Never used again in this queue. A clean start gets a new one. */
    public long id() {
        return id;
    }

    /** The client id, or a group's whole {@code $share/} filter. */
    public String name() {
        return name;
    }

    public boolean isGroup() {
        return group;
    }

    public MqttAttachment attachment() {
        return attachment;
    }

    /** Rises with every attach, and is unique in this queue. A group keeps its first. */
    public long epoch() {
        return attachment.epoch();
    }

    /** Null while no client is connected. */
    public MqttOwner owner() {
        return attachment.owner();
    }

    /** All subscriptions, including those at QoS 0 and the shared ones. */
    public List<MqttSubscription> subscriptions() {
        return subscriptions;
    }

    /** Former subscriptions whose messages may not all have been sent, oldest first. */
    public List<MqttSubscription> ended() {
        return ended;
    }

    private List<MqttSubscription> all() {
        return Stream.concat(subscriptions.stream(), ended.stream()).toList();
    }

    /** The subscriptions that this session's cursor serves, including the ended ones. */
    public List<MqttSubscription> queued() {
        return queued;
    }

    /** Finds candidates in the store, which {@link #qosOf} has to confirm. Null when nothing is queued for the session. */
    public SubjectFilter filter() {
        return filter;
    }

    /** The highest QoS of the {@link #queued} subscriptions that cover a message; 0 when none does. */
    public int qosOf(long sequence, String subject) {
        int qos = 0;
        for (MqttSubscription subscription : queued) {
            if (subscription.qos() > qos && subscription.covers(sequence, subject)) {
                qos = subscription.qos();
            }
        }
        return qos;
    }

    /** The highest sequence that was sent. */
    long cursor() {
        return cursor;
    }

    /** Where the search for the next message begins; {@link Long#MAX_VALUE} without a queued subscription. */
    public long nextSequence() {
        long next = Long.MAX_VALUE;
        for (MqttSubscription subscription : queued) {
            next = Math.min(next, nextSequence(subscription));
        }
        return next;
    }

    long nextSequence(MqttSubscription subscription) {
        return Math.max(cursor + 1, subscription.start());
    }

    public int lastPacketId() {
        return lastPacketId;
    }

    /** The last step of each unfinished delivery, by sequence. The queue may have dropped or expired the message. */
    public List<MqttStep> inFlight() {
        List<MqttStep> steps = new ArrayList<>(inFlight.size());
        for (int at = inFlight.first(); at != LongTable.NONE; at = inFlight.next(at)) {
            steps.add(stepAt(at));
        }
        return steps;
    }

    private MqttStep stepAt(int at) {
        return new MqttStep(
                MqttStep.Kind.of((int) inFlight.get(at, KIND)), inFlight.get(at, 0), (int) inFlight.get(at, PACKET_ID));
    }

    boolean isInFlight(long sequence) {
        return inFlight.contains(sequence);
    }

    public int inFlightCount() {
        return inFlight.size();
    }

    /** How many of the client's QoS 2 publishes await PUBREL. */
    public int openPacketIds() {
        return inbound.openCount();
    }

    /** Whether this publish of the present connection would store nothing, so that no limit may refuse it. */
    public boolean isRepeat(long number, int packetId) {
        return inbound.repeated(epoch(), number, packetId) != null;
    }

    void subscribe(List<MqttSubscription> next) {
        subscriptions = next.stream().filter(each -> !each.hasEnded()).toList();
        ended = next.stream().filter(MqttSubscription::hasEnded).toList();
        queued = next.stream()
                .filter(each -> each.qos() > 0 && each.shared() == group)
                .toList();
        filter = queued.isEmpty()
                ? null
                : SubjectFilter.of(queued.stream()
                        .flatMap(each -> each.patterns().stream())
                        .distinct()
                        .toList());
        patterns = 0;
        subscriptionBytes = 0;
        subscriptionHash = 0;
        for (MqttSubscription each : next) {
            patterns += each.patterns().size();
            subscriptionBytes += ENCODED_ROW_BYTES
                    + (each.patterns().size() + 1) * each.patterns().getLast().length();
            subscriptionBytes += each.shared() ? each.filter().length() : 0;
            subscriptionHash = subscriptionHash * 31 + Objects.hash(each.filter(), each.qos(), each.start());
        }
    }

    /** Applies a step. Returns 1 if it put a message in flight, -1 if a message in flight is no longer needed, else 0. */
    int take(MqttStep step) {
        return switch (step.kind()) {
            case SENT_QOS1, SENT_QOS2 -> send(step);
            case RECEIVED, DONE -> acknowledge(step);
        };
    }

    private int send(MqttStep step) {
        if (step.sequence() <= cursor) {
            return 0;
        }
        cursor = step.sequence();
        lastPacketId = step.packetId();
        int at = inFlight.add(cursor);
        inFlight.set(at, KIND, step.kind().code);
        inFlight.set(at, PACKET_ID, lastPacketId);
        return 1;
    }

    private int acknowledge(MqttStep step) {
        int at = inFlight.find(step.sequence());
        if (at == LongTable.NONE) {
            return 0;
        }
        long before = inFlight.get(at, KIND);
        if (step.kind() == MqttStep.Kind.DONE) {
            inFlight.remove(at);
            return before == MqttStep.Kind.RECEIVED.code ? 0 : -1;
        }
        if (before != MqttStep.Kind.SENT_QOS2.code) {
            return 0;
        }
        inFlight.set(at, KIND, step.kind().code);
        return -1;
    }

    /** Asserts what is true of a session after every change, and returns true. */
    boolean checkInvariants() {
        assert inFlight.isEmpty() || inFlight.get(inFlight.last(), 0) <= cursor
                : name + " has an unsent message in flight";
        assert id <= epoch() : name + " has an epoch from before its creation";
        assert !group || owner() == null : "the shared group " + name + " has a connection";
        return true;
    }

    /** Estimated heap, with its index entries and room to encode it for a checkpoint. */
    long memoryBytes() {
        return FIXED_BYTES + (long) patterns * PATTERN_BYTES + rows() * ROW_BYTES + 2 * encodedBytes();
    }

    long encodedBytes() {
        return rows() * ENCODED_ROW_BYTES
                + (long) attachment.recent().size() * ENCODED_OWNER_BYTES
                + ENCODED_FIXED_BYTES
                + name.length()
                + attachment.userKey().length()
                + attachment.userName().length()
                + attachment.will().length
                + subscriptionBytes;
    }

    private long rows() {
        return (long) inFlight.size() + inbound.rows();
    }

    /** Takes constant time, because the table computes it around every change. */
    long digest() {
        long sum = (epoch() * 31 + name.hashCode()) * 31 + attachment.since();
        sum = (sum * 31 + attachment.deadline()) * 31 + attachment.will().length;
        sum = (sum * 31 + subscriptionHash) * 31 + cursor;
        sum = (sum * 31 + lastPacketId) * 31 + inFlight.size();
        return (sum * 31 + inbound.digest()) * (2 * id + 1);
    }

    void encode(ByteWriter out) {
        attachment.encode(out.varint(id).text(name).bool(group));
        Lists.encode(out, all(), each -> each.encode(out));
        Lists.encodeRows(out.varint(cursor).varint(lastPacketId), inFlight, FLIGHT_WIDTH);
        inbound.encode(out);
    }

    static MqttSessionState decode(ByteReader in) {
        MqttSessionState session = new MqttSessionState(in.varint(), in.text(), in.bool(), MqttAttachment.decode(in));
        session.subscribe(Lists.decode(in, MqttSubscription::decode));
        if (Math.max(session.subscriptions.size(), session.ended.size()) > MAX_FILTERS) {
            throw new IllegalArgumentException("a session has more than " + MAX_FILTERS + " filters");
        }
        session.cursor = in.varint();
        session.lastPacketId = (int) in.varint();
        Lists.decodeRows(in, session.inFlight, FLIGHT_WIDTH);
        session.inbound.decode(in);
        return session;
    }
}
