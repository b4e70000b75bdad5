package io.penstock.jetstream.stream;

import io.penstock.jetstream.consumer.context.ColdReads;
import io.penstock.jetstream.consumer.context.ConsumerGroup;
import io.penstock.jetstream.group.GroupApplier;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.StreamMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.collections.Long2ObjectHashMap;

/** The streams of one group at work on this node: their leaders while it leads, and their replicas. Owned by the loop. */
public final class GroupStreams {
    /** How often a group that is to be handed over puts into its log what came while it did so. */
    private static final int SETTLINGS = 3;

    private final GroupApplier group;
    private final Function<String, AccountStreams> accounts;
    private final ConsumerGroup consumers;
    private final WriteAdmission admission;
    private final List<StreamFeature.Kind> features;
    private final Long2ObjectHashMap<StreamLeader> led = new Long2ObjectHashMap<>();

    /** In a cluster, every stream held here, by id. */
    private final Long2ObjectHashMap<StreamReplica> held = new Long2ObjectHashMap<>();

    private final SubscriptionCheck subscriptionCheck;

    public GroupStreams(
            GroupApplier group, Function<String, AccountStreams> accounts, List<StreamFeature.Kind> features) {
        this.features = features;
        this.group = group;
        this.accounts = accounts;
        this.consumers = new ConsumerGroup(group);
        this.admission = new WriteAdmission(group);
        this.subscriptionCheck = new SubscriptionCheck(group, held);
    }

    /** Leads a stream, unless it is led already. */
    public void lead(StreamMachine stream) {
        if (led.containsKey(stream.id())) {
            return;
        }
        AccountStreams account = accounts.apply(stream.account());
        StreamLeader leader = new StreamLeader(
                consumers,
                admission,
                account.context(),
                account.requests(),
                stream,
                features,
                new StreamLeader.Listener() {
                    @Override
                    public void reconfigured(StreamLeader changed) {
                        account.publish(changed);
                        GroupStreams.this.reconfigured(stream);
                    }

                    @Override
                    public void released(StreamLeader gone) {
                        account.letGo(gone);
                        GroupStreams.this.reconfigured(stream);
                    }
                });
        led.put(stream.id(), leader);
        account.lead(leader);
        reconfigured(stream);
    }

    /** In a cluster, lets a stream take its share of direct gets, unless it is hidden. */
    public void hold(StreamMachine stream) {
        if (group.clustered() && !stream.isHidden() && !held.containsKey(stream.id())) {
            held.put(stream.id(), new StreamReplica(group, accounts.apply(stream.account()), stream));
            subscriptionCheck.start();
        }
    }

    public void removed(StreamMachine stream) {
        release(stream, StreamLeader::deleted);
    }

    /** Takes a stream offline that stays in the group. */
    public void stopServing(StreamMachine stream) {
        release(stream, StreamLeader::follow);
    }

    private void release(StreamMachine stream, Consumer<StreamLeader> end) {
        StreamLeader leader = led.remove(stream.id());
        if (leader != null) {
            end.accept(leader);
        }
        StreamReplica replica = held.remove(stream.id());
        if (replica != null) {
            replica.close();
        }
    }

    /** Whether a stream, which may be null, takes direct gets here may have changed. */
    public void reconfigured(StreamMachine stream) {
        StreamReplica replica = stream == null ? null : held.get(stream.id());
        if (replica != null) {
            replica.configure();
        }
    }

    /** As {@link #reconfigured}, for all streams. */
    public void reconfigureAll() {
        held.values().forEach(StreamReplica::configure);
    }

    /** What was on its way into the log is lost: consumers go back to what the log has. */
    public void resync() {
        led.values().forEach(StreamLeader::resync);
    }

    /** The first step of a deposed leader: a publish that overlaps with its successor cannot be refused. */
    public void stopListening() {
        for (StreamLeader stream : led.values()) {
            stream.stopListening();
        }
    }

    /** This node leads no more. */
    public void follow(Throwable cause) {
        admission.abandon(cause);
        consumers.dispatcher().abandon();
        consumers.progress().clear();
        led.values().forEach(StreamLeader::follow);
        led.clear();
        held.values().forEach(StreamReplica::watch);
    }

    /** The streams are about to be closed. */
    public void closeReplicas() {
        held.values().forEach(StreamReplica::close);
        held.clear();
    }

    /** Ends a turn of the leader: consumers deliver, their progress is logged, the next entry is proposed. */
    public void endTurn() {
        consumers.dispatcher().run();
        if (consumers.progress().isDue() || group.hasRecords()) {
            consumers.progress().log(group.writable());
        }
        group.pump();
    }

    /** Puts what is gathered into the log. */
    public void flush() {
        consumers.progress().log(group.writable());
        group.pump();
    }

    /**
     * Delivers nothing until {@link #resume}, and runs this once the progress of all consumers is applied, so that the next
     * leader knows it.
     */
    public void settle(Runnable then) {
        if (group.leading()) {
            consumers.dispatcher().pause();
        }
        // A publish that waits for quota has not been proposed yet.
        Countdown published = new Countdown(() -> settle(SETTLINGS, then));
        led().stream().filter(stream -> stream.waiting() > 0).forEach(stream -> stream.settle(published.part()));
        published.start();
    }

    private void settle(int times, Runnable then) {
        for (StreamLeader stream : led.values()) {
            Republisher republisher = stream.feature(Republisher.class);
            if (republisher != null) {
                republisher.logProgress();
            }
        }
        if (times == 0 || !group.leading() || (consumers.progress().isEmpty() && group.idle())) {
            then.run();
        } else {
            flush();
            group.afterAllPending(() -> settle(times - 1, then));
        }
    }

    /** Delivers again, after {@link #settle}. */
    public void resume() {
        consumers.dispatcher().resume();
    }

    /** Runs a request once this node holds the lease, or once another node leads. */
    public void whenSure(Runnable request) {
        consumers.dispatcher().whenSure(request);
    }

    /** Lets the consumers that could not read their next message try again. */
    public void retryBlocked() {
        consumers.dispatcher().retryBlocked();
    }

    /** Whether no consumer has anything to deliver or to log. */
    public boolean idle() {
        return consumers.progress().isEmpty() && consumers.dispatcher().isEmpty();
    }

    public ColdReads coldReads() {
        return consumers.coldReads();
    }

    /** The streams led here. */
    public List<StreamLeader> led() {
        return new ArrayList<>(led.values());
    }

    /** The stream with this id, or null when it is not led here. */
    public StreamLeader led(long id) {
        return led.get(id);
    }
}
