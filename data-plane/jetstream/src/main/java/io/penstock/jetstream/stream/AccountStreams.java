package io.penstock.jetstream.stream;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.consumer.LedConsumers;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.quota.StreamAmount;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;

/** An account's streams on one loop: those led here and, in a cluster, all replicas. Owned by the loop. */
public final class AccountStreams {
    private static final int STREAMS_PER_TURN = 100;

    private final AccountContext context;
    private final RequestHandler requests;
    private final TreeMap<String, StreamLeader> led = new TreeMap<>();

    /** A stream that moves may be here twice, the later one last. */
    private final TreeMap<String, List<StreamReplica>> held = new TreeMap<>();

    private boolean serving;

    public AccountStreams(AccountContext context, RequestHandler requests) {
        this.context = context;
        this.requests = requests;
    }

    /** The streams subscribe and begin to work. */
    public void serve() {
        serving = true;
        led.values().forEach(StreamLeader::serve);
        configureHeld();
    }

    /** The account lost its right to JetStream. */
    public void pause() {
        serving = false;
        led.values().forEach(StreamLeader::pause);
        configureHeld();
    }

    /** The node stops. */
    public void shutdown() {
        serving = false;
        led.values().forEach(StreamLeader::shutdown);
        configureHeld();
    }

    /** A suspension of the account began or ended. */
    public void suspensionChanged() {
        led.values().forEach(stream -> stream.ledConsumers().resume());
    }

    /** The account's streams in other regions have changed in a way that may concern those here. */
    public void regionsChanged() {
        Slices.forEach(
                context.loopContext().loop(),
                List.copyOf(led.values()).iterator(),
                STREAMS_PER_TURN,
                StreamLeader::regionsChanged,
                () -> {});
        Slices.forEach(
                context.loopContext().loop(),
                List.copyOf(held.keySet()).iterator(),
                STREAMS_PER_TURN,
                name -> held.getOrDefault(name, List.of()).forEach(StreamReplica::configure),
                () -> {});
    }

    /** Whether the account is enabled and this node serves it. */
    public boolean serving() {
        return serving;
    }

    void lead(StreamLeader stream) {
        led.put(stream.name(), stream);
        publish(stream);
        if (serving) {
            stream.serve();
            stream.announce();
        }
    }

    /** Shows the stream's present configuration to the other loops. */
    void publish(StreamLeader stream) {
        if (led.get(stream.name()) == stream) {
            int loop = context.loopContext().index();
            directory()
                    .put(new StreamDirectory.Entry(
                            stream,
                            loop,
                            stream.machine().config(),
                            stream.machine().created()));
            context.node().streamChanged(context.name(), stream.name());
        }
    }

    /** This node leads the stream no more, or it is gone. */
    void letGo(StreamLeader stream) {
        led.remove(stream.name(), stream);
        directory().remove(stream.name(), stream);
        context.node().streamChanged(context.name(), stream.name());
    }

    StreamDirectory directory() {
        return context.shared().directory();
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

    /** Decides again which replicas take direct gets. */
    public void configureHeld() {
        held.values().forEach(replicas -> replicas.forEach(StreamReplica::configure));
    }

    /** The replica of a stream that may be read here, or null; of two the one that is not fenced. */
    private StreamReplica readable(String name) {
        StreamReplica found = null;
        for (StreamReplica replica : held.getOrDefault(name, List.of())) {
            if (replica.readable() && (found == null || replica.machine().phase() == Phase.SERVING)) {
                found = replica;
            }
        }
        return found;
    }

    /** The streams led here, by name. */
    public Collection<StreamLeader> all() {
        return led.values();
    }

    /** The stream of this name, or null when it is not led here. */
    public StreamLeader stream(String name) {
        return led.get(name);
    }

    /** The group of a stream that is led or may be read here; otherwise null. */
    public GroupContext groupOf(String name) {
        StreamLeader stream = led.get(name);
        StreamReplica replica = stream == null ? readable(name) : null;
        return stream != null ? stream.group() : replica == null ? null : replica.group();
    }

    /** The state of a stream that is led or may be read here; otherwise null. */
    public StreamMachine machine(String name) {
        StreamLeader stream = led.get(name);
        StreamReplica replica = stream == null ? readable(name) : null;
        return stream != null ? stream.machine() : replica == null ? null : replica.machine();
    }

    /** The account is short of room under a pooled limit, so one stream gives up abandoned consumers. */
    public void reclaim(QuotaKey key) {
        if (key.resource() != QuotaKey.Resource.CONSUMERS) {
            return;
        }
        int evicted = 0;
        for (StreamLeader stream : led.values()) {
            if (key.weigh(stream.machine().config(), 1) > 0
                    && stream.ledConsumers().evict(null)) {
                evicted += stream.ledConsumers().evicted();
                if (evicted >= LedConsumers.MOST_EVICTED) {
                    return;
                }
            }
        }
    }

    /** What the streams here that are led or may be read count for towards a pooled limit. */
    public List<StreamAmount> amounts(QuotaKey key) {
        List<StreamAmount> amounts = new ArrayList<>();
        led.values().forEach(stream -> amounts.add(amount(key, stream.machine(), stream)));
        for (String name : held.keySet()) {
            StreamReplica replica = led.containsKey(name) ? null : readable(name);
            if (replica != null) {
                amounts.add(amount(key, replica.machine(), null));
            }
        }
        return amounts;
    }

    /** As {@link #amounts} for one stream; null when it is neither led nor readable here. */
    public StreamAmount amount(QuotaKey key, String name) {
        StreamMachine machine = machine(name);
        return machine == null ? null : amount(key, machine, led.get(name));
    }

    private static StreamAmount amount(QuotaKey key, StreamMachine machine, StreamLeader leader) {
        long amount = key.resource() == QuotaKey.Resource.CONSUMERS
                ? (leader == null
                        ? machine.consumerTable().pooled()
                        : leader.ledConsumers().pooled())
                : machine.store().localBytes()
                        + (leader == null ? 0 : leader.quota().arrivingBytes());
        return new StreamAmount(machine.config(), machine.generation(), amount, leader != null);
    }

    public AccountContext context() {
        return context;
    }

    RequestHandler requests() {
        return requests;
    }
}
