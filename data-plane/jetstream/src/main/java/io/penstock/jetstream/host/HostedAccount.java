package io.penstock.jetstream.host;

import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.mqtt.leader.MqttLeader;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.AccountStreams;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.function.Consumer;

/** One account on one loop: its context, its streams there, and its requests. Owned by the loop. */
public final class HostedAccount {
    private final GroupHost host;
    private final AccountContext context;
    private final AccountStreams streams;
    private final RequestRouter requests;

    /** Null on a loop that is not the control loop. */
    private final ApiSubscriptions subscriptions;

    HostedAccount(GroupHost host, GroupHosts hosts, String name, Consumer<ApiCall> api) {
        this.host = host;
        this.context = new AccountContext(hosts.accounts(), name, host.context(), hosts::count);
        RequestIntake intake = new RequestIntake(hosts, host, context.shared());
        this.streams = new AccountStreams(context, intake);
        this.requests = new RequestRouter(hosts, host.context().index(), streams, api);
        this.subscriptions = host.isControl() ? new ApiSubscriptions(context, intake) : null;
    }

    /** The account's rights changed. */
    void access(Account.Access access) {
        if (access.client() == null) {
            unsubscribe();
            streams.pause();
        }
        boolean wasSuspended = context.suspended();
        JetStreamLimits before = limits();
        context.access(access);
        if (before != null && limits() != null && before.minReplicas() != limits().minReplicas()) {
            streams.configureHeld();
        }
        if (context.suspended() != wasSuspended) {
            streams.suspensionChanged();
        }
        serve();
        StreamLeader queue = stream(MqttStreams.QUEUE);
        MqttLeader mqtt = queue == null ? null : queue.feature(MqttLeader.class);
        if (mqtt != null) {
            mqtt.limitsChanged();
        }
    }

    /** Subscribes to everything, when this node serves and the account is enabled. */
    void serve() {
        if (context.client() == null || !host.serving()) {
            return;
        }
        if (subscriptions != null) {
            subscriptions.open();
        }
        if (!streams.serving()) {
            streams.serve();
        }
    }

    /** Takes no more requests of the API. */
    void unsubscribe() {
        if (subscriptions != null) {
            subscriptions.close();
        }
    }

    void stop() {
        streams.shutdown();
        unsubscribe();
    }

    public GroupHost host() {
        return host;
    }

    public AccountContext context() {
        return context;
    }

    public RequestRouter requests() {
        return requests;
    }

    /** The account's streams on this loop. */
    public AccountStreams streams() {
        return streams;
    }

    /** The stream of this name, or null when it is not led on this loop. */
    public StreamLeader stream(String name) {
        return streams.stream(name);
    }

    /** The state of a stream that is led or may be read on this loop; otherwise null. */
    public StreamMachine machine(String name) {
        return streams.machine(name);
    }

    public String name() {
        return context.name();
    }

    /** Null while the account is not enabled. */
    public InternalClient client() {
        return context.client();
    }

    /** Null while the account is not enabled. */
    public JetStreamLimits limits() {
        return context.limits();
    }

    public AccountQuotas quotas() {
        return context.quotas();
    }

    public Advisories advisories() {
        return context.advisories();
    }

    /** Publishes at the end of the turn. */
    public boolean send(String subject, String reply, byte[] headers, byte[] payload) {
        return context.send(subject, reply, headers, payload);
    }

    /** The configuration of the stream with this own name, in any region; null when there is none. */
    public StreamConfig streamConfig(String stream) {
        if (host().assignments() != null) {
            StreamAssignment assigned = host().assignments().get(name(), stream);
            return assigned == null ? context().remote().config(stream) : assigned.config();
        }
        StreamDirectory.Entry entry = context().shared().directory().get(stream);
        return entry == null ? context().remote().config(stream) : entry.config();
    }

    /** When this region's stream of the name was created; 0 without one. */
    public long streamCreated(String stream) {
        if (host().assignments() != null) {
            StreamAssignment assigned = host().assignments().get(name(), stream);
            return assigned == null ? 0 : assigned.created();
        }
        StreamDirectory.Entry entry = context().shared().directory().get(stream);
        return entry == null ? 0 : entry.created();
    }
}
