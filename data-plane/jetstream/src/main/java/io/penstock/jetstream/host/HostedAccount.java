package io.penstock.jetstream.host;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.BatchRoom;
import io.penstock.jetstream.account.StorageLedger;
import io.penstock.jetstream.config.BatchLimits;
import io.penstock.jetstream.consumer.AckSubject;
import io.penstock.jetstream.consumer.ConsumerLeader;
import io.penstock.jetstream.state.Headers;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One account: its streams by name, those led here and, in a cluster, those held here; its subscriptions, its limits.
 * Owned by the loop.
 */
public final class HostedAccount {
    private static final String API = "$JS.API.";

    /** The queue group of the nodes of a cluster, for what one of them is to see to. */
    private static final String QUEUE = "_sys_";

    /** What every node of a cluster hears: all requests but those for messages, which streams take themselves. */
    private static final List<String> CLUSTER_REQUESTS = List.of(
            "$JS.API.INFO",
            "$JS.API.STREAM.>",
            "$JS.API.CONSUMER.CREATE.>",
            "$JS.API.CONSUMER.DURABLE.>",
            "$JS.API.CONSUMER.NAMES.>",
            "$JS.API.CONSUMER.LIST.>",
            "$JS.API.CONSUMER.INFO.>",
            "$JS.API.CONSUMER.DELETE.>",
            "$JS.API.CONSUMER.PAUSE.>",
            "$JS.API.CONSUMER.RESET.>",
            "$JS.API.CONSUMER.UNPIN.>",
            "$JS.API.CONSUMER.LEADER.>",
            "$JS.API.CONSUMER.PEER.>",
            "$JS.API.META.>",
            "$JS.API.SERVER.>",
            "$JS.API.ACCOUNT.>");

    private final GroupHost host;
    private final String name;
    private final TreeMap<String, StreamLeader> streams = new TreeMap<>();

    /** In a cluster, the streams held here by name; one that moves may be here twice, the later one last. */
    private final TreeMap<String, List<StreamReplica>> held = new TreeMap<>();

    private final List<InternalSubscription> subscriptions = new ArrayList<>();
    private final ApiQueue queue;
    private final StorageLedger ledger;
    private final AccountQuotas quotas;
    private final BatchRoom batches;
    private final AtomicBoolean draining = new AtomicBoolean();
    private final AtomicLong apiTotal = new AtomicLong();
    private final AtomicLong apiErrors = new AtomicLong();

    private InternalClient client;
    private JetStreamLimits limits;
    private Restriction restriction = Restriction.NONE;
    private boolean serving;

    HostedAccount(GroupHost host, String name) {
        this.host = host;
        this.name = name;
        this.ledger = new StorageLedger();
        this.quotas = new AccountQuotas(this);
        BatchLimits bounds = host.options().batches();
        this.batches = new BatchRoom(host.batches(), bounds.maxAccountBytes());
        this.queue =
                new ApiQueue(host.options().requestQueueLimit(), host.options().infoQueueLimit());
    }

    void enable(InternalClient newClient, JetStreamLimits newLimits) {
        limits = newLimits;
        quotas.limitsChanged();
        restrict(newLimits.restriction());
        if (client != null) {
            return;
        }
        client = newClient;
        serve();
    }

    private void restrict(Restriction changed) {
        boolean wasSuspended = restriction.stopsAll();
        restriction = changed;
        if (changed.stopsAll() != wasSuspended) {
            streams.values().forEach(stream -> stream.consumers().forEach(ConsumerLeader::resume));
        }
    }

    /** Subscribes to everything, when this node serves and the account is enabled. */
    void serve() {
        if (serving || client == null || !host.serving()) {
            return;
        }
        serving = true;
        if (host.clustered()) {
            CLUSTER_REQUESTS.forEach(pattern -> subscribe(pattern, this::request));
        } else {
            subscribe("$JS.API.>", this::request);
            subscribe("$JS.FC.>", this::flowControl);
        }
        String domain = host.options().domain();
        if (!domain.isEmpty()) {
            String prefix = "$JS." + domain + ".API.";
            InternalClient.InternalHandler handler =
                    m -> inDomain(m, m.subject().substring(prefix.length()));
            subscriptions.add(
                    host.clustered()
                            ? client.subscribeQueue(prefix + ">", QUEUE, handler)
                            : client.subscribe(prefix + ">", handler));
        }
        streams.values().forEach(StreamLeader::serve);
        configureHeld();
    }

    private void subscribe(String pattern, InternalClient.InternalHandler handler) {
        subscriptions.add(client.subscribe(pattern, handler));
    }

    private void inDomain(InboundMessage message, String rest) {
        if (host.clustered()) {
            // One node hears it; whoever is responsible hears it without the domain.
            client.publish(API + rest, message.reply(), headers(message), payload(message));
            client.flush();
        } else if (rest.startsWith("$KV.") || rest.startsWith("$OBJ.") || rest.startsWith("$O.")) {
            client.publish(rest, message.reply(), headers(message), payload(message));
            client.flush();
        } else {
            request(message, API + rest);
        }
    }

    void disable() {
        streams.values().forEach(StreamLeader::pause);
        unsubscribe();
        configureHeld();
        client = null;
        limits = null;
    }

    void unsubscribe() {
        subscriptions.forEach(InternalSubscription::close);
        subscriptions.clear();
        serving = false;
    }

    void stop() {
        streams.values().forEach(StreamLeader::shutdown);
        unsubscribe();
        configureHeld();
    }

    /** Whether the account is enabled and this node serves it. */
    boolean serving() {
        return serving;
    }

    /** This node leads a stream of the account. */
    void lead(StreamLeader stream) {
        streams.put(stream.name(), stream);
        if (serving) {
            stream.serve();
            host.news().leads(stream);
        }
    }

    /** This node leads the stream no more, or it is gone. */
    public void letGo(StreamLeader stream) {
        streams.remove(stream.name(), stream);
    }

    void hold(StreamReplica replica) {
        held.computeIfAbsent(replica.machine().config().name(), stream -> new ArrayList<>(1))
                .add(replica);
    }

    void drop(StreamReplica replica) {
        held.computeIfPresent(replica.machine().config().name(), (stream, replicas) -> {
            replicas.remove(replica);
            return replicas.isEmpty() ? null : replicas;
        });
    }

    private void configureHeld() {
        held.values().forEach(replicas -> replicas.forEach(StreamReplica::configure));
    }

    /** The replica of a stream that may be read here, or null; of two the one that is not fenced. */
    private StreamReplica readable(String streamName) {
        StreamReplica found = null;
        for (StreamReplica replica : held.getOrDefault(streamName, List.of())) {
            if (replica.readable() && (found == null || replica.machine().phase() == Phase.SERVING)) {
                found = replica;
            }
        }
        return found;
    }

    // --- on the publishers' event loops -----------------------------------------------------------------------

    public void request(InboundMessage message) {
        request(message, message.subject());
    }

    private void request(InboundMessage message, String subject) {
        ApiCall call = new ApiCall(
                this,
                subject,
                message.reply(),
                headers(message),
                payload(message),
                message.origin(),
                host.loop().steady());
        int dropped = queue.add(call);
        if (dropped > 0) {
            host.loop().execute(() -> advisories().limitReached(dropped));
        }
        if (draining.compareAndSet(false, true)) {
            host.loop().execute(this::drain);
        }
    }

    public void ack(InboundMessage message) {
        AckSubject ack = AckSubject.parse(message.subject());
        if (ack != null) {
            String reply = message.reply();
            byte[] body = payload(message);
            host.loop().execute(() -> acknowledge(ack, reply, body));
        }
    }

    public void flowControl(InboundMessage message) {
        String subject = message.subject();
        host.loop().execute(() -> answerFlowControl(subject));
    }

    private static byte[] headers(InboundMessage message) {
        if (message.headersLength() == 0) {
            return Headers.NONE;
        }
        byte[] bytes = new byte[message.headersLength()];
        message.copyHeaders(bytes, 0);
        return bytes;
    }

    private static byte[] payload(InboundMessage message) {
        if (message.payloadLength() == 0) {
            return Headers.NONE;
        }
        byte[] bytes = new byte[message.payloadLength()];
        message.copyPayload(bytes, 0);
        return bytes;
    }

    // --- on the loop ------------------------------------------------------------------------------------------

    private static final int CALLS_PER_TURN = 64;

    private void drain() {
        draining.set(false);
        for (int i = 0; i < CALLS_PER_TURN; i++) {
            ApiCall call = queue.poll();
            if (call == null) {
                return;
            }
            StreamLeader stream = named(call.subject());
            if (stream == null) {
                host.afterPending(() -> handle(call));
            } else {
                stream.quota().afterWaiting(() -> stream.engine().afterPending(() -> handle(call)));
            }
        }
        if (queue.size() > 0 && draining.compareAndSet(false, true)) {
            host.loop().execute(this::drain);
        }
    }

    /** The stream led here that a request is about, or null. */
    private StreamLeader named(String subject) {
        String stream = ApiCall.stream(subject);
        return stream == null ? null : streams.get(Subjects.toUtf8(stream));
    }

    private void handle(ApiCall call) {
        if (client != null) {
            host.api().handle(call);
        }
    }

    private void acknowledge(AckSubject ack, String reply, byte[] body) {
        StreamLeader stream = streams.get(Subjects.toUtf8(ack.stream()));
        ConsumerLeader consumer = stream == null ? null : stream.consumer(Subjects.toUtf8(ack.consumer()));
        if (consumer != null) {
            consumer.acknowledge(ack, reply, body);
        }
    }

    private void answerFlowControl(String subject) {
        String[] tokens = subject.split("\\.");
        if (tokens.length < 4) {
            return;
        }
        StreamLeader stream = streams.get(Subjects.toUtf8(tokens[2]));
        ConsumerLeader consumer = stream == null ? null : stream.consumer(Subjects.toUtf8(tokens[3]));
        if (consumer != null) {
            consumer.answerFlowControl(subject);
        }
    }

    /** Publishes at the end of the turn. */
    public boolean send(String subject, String reply, byte[] headers, byte[] payload) {
        if (client == null) {
            return false;
        }
        host.touched(client);
        return client.publish(subject, reply, headers, payload);
    }

    /** Hands a stream's message to the subscribers of {@code route} at the end of the turn. */
    public boolean deliver(String route, String subject, String reply, byte[] headers, byte[] payload) {
        if (client == null) {
            return false;
        }
        host.touched(client);
        return client.deliver(route, subject, reply, headers, payload);
    }

    public boolean hasInterest(String subject) {
        return client != null && client.hasInterest(subject);
    }

    public Advisories advisories() {
        return new Advisories(host, this);
    }

    /** Counts a request of the API. */
    public void countApi(boolean failed) {
        apiTotal.incrementAndGet();
        if (failed) {
            apiErrors.incrementAndGet();
        }
    }

    public long apiTotal() {
        return apiTotal.get();
    }

    public long apiErrors() {
        return apiErrors.get();
    }

    public int apiWaiting() {
        return queue.size();
    }

    /** Open batches in streams led here. */
    public BatchRoom batches() {
        return batches;
    }

    /** How many batches are open in streams led here and what they hold, in words. */
    public String openBatches() {
        return batches.open() + " batches, " + batches.bytes() + " bytes";
    }

    /** What the operator forbids the account. */
    public Restriction restriction() {
        return restriction;
    }

    /** Whether the account's consumers stand still. */
    public boolean suspended() {
        return restriction.stopsAll();
    }

    public AccountQuotas quotas() {
        return quotas;
    }

    /** Bytes in use. */
    public StorageLedger ledger() {
        return ledger;
    }

    /** Whether it holds the usage stream, which is stored and reserved even beyond the server's limit. */
    public boolean isMetering() {
        return name.equals(host.options().meteringAccount());
    }

    public String name() {
        return name;
    }

    /** The account's client; null while it is not enabled. */
    public InternalClient client() {
        return client;
    }

    /** The account's limits; null while it is not enabled. */
    public JetStreamLimits limits() {
        return limits;
    }

    public GroupHost host() {
        return host;
    }

    /** The streams led here by name. */
    public Collection<StreamLeader> streams() {
        return streams.values();
    }

    /** The stream of this name, or null when it is not led here. */
    public StreamLeader stream(String streamName) {
        return streams.get(streamName);
    }

    /** The engine of the stream of this name, led here or held well enough to be shown; null when it is neither. */
    public HostedGroup engineOf(String streamName) {
        StreamLeader stream = streams.get(streamName);
        if (stream != null) {
            return stream.engine();
        }
        StreamReplica replica = readable(streamName);
        return replica == null ? null : replica.engine();
    }

    /** The state of the stream of this name, led here or held well enough to be shown; null when it is neither. */
    public StreamMachine machine(String streamName) {
        StreamLeader stream = streams.get(streamName);
        if (stream != null) {
            return stream.machine();
        }
        StreamReplica replica = readable(streamName);
        return replica == null ? null : replica.machine();
    }
}
