package io.penstock.jetstream.account;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.Outcome;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.Restriction;
import io.penstock.jetstream.config.StateLimits;
import io.penstock.jetstream.config.Successor;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.loop.SchemaThreads;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.text.BoundStreams;
import java.nio.ByteBuffer;
import java.util.function.BooleanSupplier;

/** An account on one loop: its limits as that loop knows them, its way to clients, and its quotas. Owned by the loop. */
public final class AccountContext {
    private final Account shared;
    private final Accounts node;
    private final LoopContext loop;
    private final AccountQuotas quotas;
    private InternalClient client;
    private JetStreamLimits limits;
    private Restriction restriction = Restriction.NONE;
    private BoundStreams bound = BoundStreams.NONE;

    public AccountContext(Accounts node, String name, LoopContext loop, Census census) {
        this.shared = node.get(name);
        this.node = node;
        this.loop = loop;
        this.quotas = new AccountQuotas(
                loop, () -> limits, (key, reclaim, result) -> census.count(name, loop, key, reclaim, result));
    }

    /** Takes over a change of the account's rights. A client that is there already stays. */
    public void access(Account.Access access) {
        limits = access.limits();
        if (access.client() == null) {
            client = null;
            return;
        }
        client = client == null ? access.client() : client;
        restriction = limits.restriction();
        bound = limits.bound();
        quotas.limitsChanged();
        shared.audit().accountEnabled(this);
    }

    /** Sends an answer or a status at the end of the turn. */
    public boolean send(String subject, String reply, byte[] headers, byte[] payload) {
        return send(Authority.REPLY, subject, reply, headers, payload);
    }

    /** Sends a request or an ack of the server itself. A user must not be able to choose the subject. */
    public boolean request(String subject, String reply, byte[] headers, byte[] payload) {
        return send(Authority.COMMAND, subject, reply, headers, payload);
    }

    public boolean send(Authority authority, String subject, String reply, byte[] headers, byte[] payload) {
        if (client == null) {
            return false;
        }
        loop.touched(client);
        return client.publish(authority, subject, reply, headers, payload);
    }

    /** Publishes a stored message again, for subscribers and other streams. */
    public void republish(String subject, String reply, byte[] headers, byte[] payload) {
        if (client != null) {
            loop.touched(client);
            client.republish(subject, reply, headers, payload);
        }
    }

    /** Hands a stream's message to the subscribers of {@code route} at the end of the turn. */
    public Outcome deliver(
            Authority authority,
            long recipient,
            String route,
            String subject,
            String reply,
            byte[] headers,
            ByteBuffer payload) {
        if (client == null) {
            return Outcome.NO_RECEIVER;
        }
        loop.touched(client);
        return client.offer(authority, recipient, route, subject, reply, headers, payload);
    }

    /** Meters bytes that a stream is given to store. Any thread. */
    public void countWrite(long bytes) {
        InternalClient client = shared.access().client();
        if (client != null) {
            client.countWrite(bytes);
        }
    }

    public boolean hasInterest(String subject) {
        return client != null && client.hasInterest(subject);
    }

    /** See {@link InternalClient#hasReceiver}. */
    public boolean hasReceiver(ConsumerConfig push) {
        return client != null
                && client.hasReceiver(Subjects.fromUtf8(push.deliverSubject()), Subjects.fromUtf8(push.deliverGroup()));
    }

    /** Only while the account is enabled. */
    public InternalClient.InternalSubscription watchReceivers(
            ConsumerConfig push, InternalClient.InterestWatcher watcher) {
        return client.watchReceivers(
                Subjects.fromUtf8(push.deliverSubject()), Subjects.fromUtf8(push.deliverGroup()), watcher);
    }

    public Advisories advisories() {
        return new Advisories(loop, client);
    }

    /** Calls {@code step} once a turn until it answers false; see {@link FairScheduler}. A step takes about 1 ms. */
    public void inSlices(BooleanSupplier step) {
        loop.scheduler().add(name(), step);
    }

    /** Runs a job on a schema thread. The jobs of one account never run at the same time. */
    public void onSchemaThread(SchemaThreads.Job job) {
        loop.schemaThreads().submit(shared.schemaLane(), job);
    }

    public SchemaThreads.Lane schemaLane() {
        return shared.schemaLane();
    }

    /** Why the account may not take so much more of the node's memory; null when it may. */
    public ApiError memoryRefusal(long bytes) {
        return isMetering() ? null : shared.memory().refusal(bytes);
    }

    /** Whether the account could take so much more of this node's memory. Counts no refusal. */
    public boolean hasMemory(long bytes) {
        return shared.memory().fits(bytes);
    }

    /** As {@link #memoryRefusal}, for memory that adds to a stream's state. */
    public ApiError stateRefusal(StreamMachine stream, long bytes) {
        ApiError refusal = memoryRefusal(bytes);
        if (refusal != null) {
            return refusal;
        }
        // Every publish comes here, and the account's total is the cheaper figure.
        return shared.memory().bytes() + bytes > StateLimits.MAX_STATE_BYTES
                ? LimitErrors.streamState(stream.encodedBytes() + bytes)
                : null;
    }

    /** Whether it holds the usage stream, which is stored and reserved even beyond the server's limit. */
    public boolean isMetering() {
        return name().equals(loop.options().meteringAccount());
    }

    /** Whether the account's streams in other regions are one set with those here. */
    public boolean spansRegions() {
        return loop.regional()
                && !isMetering()
                && (limits == null || !limits.regions().local());
    }

    /** Whether one of the regions that it spans still has a node of 0.6.0. */
    public boolean spansOlderRegion() {
        return spansRegions() && node().hasOlderRegion();
    }

    /** The account's streams in other regions. */
    public RemoteStreams remote() {
        return spansRegions() ? shared.remote() : RemoteStreams.LOCAL;
    }

    /** The role of a stream of this region, by what this node knows of the others. */
    public StreamRole role(StreamConfig stream) {
        Standing standing = remote().standing(stream);
        if (!Standing.takesName(standing.successor(), stream)) {
            return standing.inDoubt() ? StreamRole.HANDING_OVER : StreamRole.of(stream);
        }
        return remote().formerNames().isTaken(stream) ? StreamRole.SUPERSEDED : StreamRole.HANDING_OVER;
    }

    /** Whether a standby is known to have taken this stream's name, or to be taking it. */
    public boolean isReplaced(StreamConfig stream) {
        return Standing.takesName(remote().standing(stream).successor(), stream);
    }

    /** Whether the stream has decided to hand over, and its standby is not promoted yet. A change now would miss the last cut. */
    public boolean awaitsSuccessor(StreamConfig stream) {
        return stream.metadata().containsKey(Successor.KEY) && role(stream) == StreamRole.HANDING_OVER;
    }

    public boolean isManaged() {
        return limits != null && limits.managed();
    }

    /** What the operator forbids the account. */
    public Restriction restriction() {
        return restriction;
    }

    /** Whether the account's consumers stand still. */
    public boolean suspended() {
        return restriction.stopsAll();
    }

    /** Whether the account is under a legal hold, so that the passing of time removes nothing. */
    public boolean keepsData() {
        return restriction.keepsData();
    }

    /** Whether the name with this {@linkplain BoundStreams#hash hash} has bindings that reject messages. */
    public boolean isBound(String nameHash) {
        return bound.hashes().contains(nameHash);
    }

    public String name() {
        return shared.name();
    }

    /** Null while the account is not enabled. */
    public InternalClient client() {
        return client;
    }

    /** Null while the account is not enabled. */
    public JetStreamLimits limits() {
        return limits;
    }

    public AccountQuotas quotas() {
        return quotas;
    }

    /** What all loops share of the account. */
    public Account shared() {
        return shared;
    }

    /** All accounts of the node. */
    public Accounts node() {
        return node;
    }

    public LoopContext loopContext() {
        return loop;
    }
}
