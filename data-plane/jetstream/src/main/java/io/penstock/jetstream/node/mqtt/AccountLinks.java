package io.penstock.jetstream.node.mqtt;

import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.options.MqttOptions;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.StreamFinder;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.mqtt.deadletter.DeadLetterClient;
import io.penstock.jetstream.mqtt.link.LinkClient;
import io.penstock.jetstream.mqtt.link.StreamCreation;
import io.penstock.jetstream.mqtt.retained.RetainedClient;
import io.penstock.jetstream.mqtt.wire.Push;
import io.penstock.jetstream.mqtt.wire.Request;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The links that one account's connections on this node share. Owned by {@link #loop}, except where noted. */
final class AccountLinks implements LinkClient.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(AccountLinks.class);

    private static final long COUNT_DELAY_NANOS = 500_000_000L;
    private static final long COUNT_TIMEOUT_NANOS = 60_000_000_000L;

    /** A connection that uses the links. */
    interface Member {
        boolean isConnecting();

        void end(Failure failure, String reason);

        /** The queue has a new link. */
        void resume();

        void pushed(Push push);
    }

    private final GroupHosts hosts;
    private final GroupHost host;
    private final Account account;
    private final Supplier<MqttOptions> options;
    private final IntSupplier maxSessions;
    private final Map<Long, Member> members = new LinkedHashMap<>();

    /** What the leader has not been told yet, by {@link Loss}. */
    private final AtomicLongArray losses = new AtomicLongArray(Loss.values().length);

    /** These are made on the loop, before any other task of this object runs. */
    private LinkClient queue;

    private StreamFinder streams;
    private RetainedClient retained;
    private DeadLetterClient deadLetters;
    private StreamCreation creation;
    private ReplicaGrowth growth;

    /** Any thread. */
    AccountLinks(GroupHosts hosts, String name, Supplier<MqttOptions> options, IntSupplier maxSessions) {
        this.hosts = hosts;
        this.host = hosts.all().get(Math.floorMod(name.hashCode(), hosts.all().size()));
        this.account = hosts.accounts().get(name);
        this.options = options;
        this.maxSessions = maxSessions;
        loop().execute(this::start);
    }

    private void start() {
        HostedAccount hosted = host.account(account.name());
        creation = new StreamCreation(hosted.context(), host::assignments, this::creationRefused);
        growth = new ReplicaGrowth(hosted, () -> options.get().streamReplicas());
        queue = new LinkClient(hosted.context(), MqttStreams.QUEUE, this);
        streams = new StreamFinder(hosted.context());
        retained = new RetainedClient(hosted.context(), this::createRetained);
        deadLetters = new DeadLetterClient(hosted.context(), host::assignments);
    }

    /** A request can outlive its connection and the streams' deletion, and must not bring them back. */
    private void createRetained() {
        if (isNeeded() && creation.exists(MqttStreams.QUEUE)) {
            createStreams();
        }
    }

    void add(long connection, Member member) {
        members.put(connection, member);
        createStreams();
        growth.check();
    }

    boolean has(long connection) {
        return members.containsKey(connection);
    }

    void remove(long connection) {
        members.remove(connection);
        if (members.isEmpty() && !queue.isOpen()) {
            queue.close();
        }
    }

    private void createStreams() {
        creation.createMissing(options.get().streamReplicas(), MqttStreams.QUEUE, MqttStreams.RETAINED);
    }

    private void creationRefused(ApiError error) {
        if (error.errCode() != JsError.CLUSTER_NOT_AVAIL.code()) {
            LOG.warn("the MQTT streams of account {} cannot be created: {}", account.name(), error.description());
            refuseConnecting("the MQTT streams cannot be created: " + error.description());
        }
    }

    private void refuseConnecting(String reason) {
        members.values().stream()
                .filter(Member::isConnecting)
                .forEach(member -> member.end(Failure.UNAVAILABLE, reason));
    }

    @Override
    public boolean isNeeded() {
        return !members.isEmpty();
    }

    @Override
    public void searching() {
        if (creation.exists(MqttStreams.QUEUE)) {
            return;
        }
        members.values().stream()
                .filter(member -> !member.isConnecting())
                .forEach(member -> member.end(Failure.REMOVED, "the account's MQTT sessions were deleted"));
        if (members.values().stream().anyMatch(Member::isConnecting)) {
            createStreams();
        }
    }

    @Override
    public void opened() {
        members.values().forEach(Member::resume);
    }

    @Override
    public void pushed(ByteReader message) {
        Push push = Push.decode(message);
        Member member = members.get(push.connection());
        if (member != null) {
            member.pushed(push);
        }
    }

    /** Any thread. */
    @SuppressWarnings("EnumOrdinal")
    void count(Loss loss) {
        int index = loss.ordinal();
        if (losses.getAndIncrement(index) == 0) {
            var _ = loop().schedule(
                            COUNT_DELAY_NANOS,
                            () -> queue.ask(
                                    new Request.Count(loss, losses.getAndSet(index, 0)).encode(),
                                    COUNT_TIMEOUT_NANOS,
                                    _ -> {}));
        }
    }

    /** Whether a stream in any region acknowledges publishes on this subject. Any thread. */
    boolean hasStream(String subject) {
        return hosts.accounts().catalog().acknowledges(account, subject);
    }

    StreamFinder streams() {
        return streams;
    }

    boolean hasJetStream() {
        return account.access().client() != null;
    }

    int maxSessions() {
        return maxSessions.getAsInt();
    }

    long timeoutNanos() {
        return options.get().apiTimeout().toNanos();
    }

    LinkClient queue() {
        return queue;
    }

    DeadLetterClient deadLetters() {
        return deadLetters;
    }

    RetainedClient retained() {
        return retained;
    }

    /** Any thread. */
    GroupLoop loop() {
        return host.loop();
    }
}
