package io.penstock.jetstream.cluster;

import io.penstock.broker.internal.ClusterTraffic;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.internal.StreamLeaders;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.jetstream.account.Account;
import io.penstock.jetstream.account.FormerNames;
import io.penstock.jetstream.account.Standing;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.health.NodeHealth;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.meta.SoloNames;
import io.penstock.jetstream.config.ReplicaCount;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.stream.ForwardedPublishes;
import io.penstock.jetstream.stream.StreamSubscriptions;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Finds the stream of a request in the metadata, and its leader in the {@link GroupLeaders}. Any thread. */
public final class ClusterLeaders implements StreamLeaders {
    private static final String ACK = "$JS.ACK.";
    private static final String DIRECT_GET = "$JS.API.DIRECT.GET.";
    private static final String MSG_GET = "$JS.API.STREAM.MSG.GET.";
    private static final List<String> REQUESTS = List.of(ACK, "$JS.API.CONSUMER.MSG.NEXT.", DIRECT_GET, MSG_GET);

    private record Name(String account, String stream) {}

    /** The streams that were asked for since the metadata last changed. */
    private record Cache(Object version, Map<Name, KnownStream> streams) {}

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final ClusterTraffic traffic;
    private final GroupLeaders groups;

    /** The streams whose former group may still listen, with the version of their last move. */
    private final Map<Key, Long> justMoved = new ConcurrentHashMap<>();

    private volatile Cache cache = new Cache(null, Map.of());

    public ClusterLeaders(
            GroupHosts hosts, MetaMachine machine, PeerLinks links, ClusterTraffic traffic, NodeHealth health) {
        this.hosts = hosts;
        this.machine = machine;
        this.traffic = traffic;
        this.groups =
                new GroupLeaders(links, hosts.control().loop()::steady, health::mayHaveResigned, this::reportLostPulls);
    }

    /** Call before any replicated group starts. */
    public void register() {
        hosts.groups().onLeading(groups::startedLeading);
        hosts.groups().findLeadersWith(group -> {
            Leader leader = groups.of(group);
            return leader == null ? null : leader.node();
        });
        traffic.resendTo(this);
    }

    /** Keeps a stream's publishes numbered for as long as its new group waits for the former one. On the control loop. */
    public void moveEnds(StreamAssignment stream) {
        Key key = new Key(stream.account(), stream.generation());
        justMoved.put(key, stream.version());
        var _ = hosts.control()
                .loop()
                .schedule(ForwardedPublishes.LONGEST, () -> justMoved.remove(key, stream.version()));
    }

    @Override
    public boolean takesMarkForAllImporters() {
        return machine.state().supports(ClusterFeature.SAFE_DEFAULTS);
    }

    @Override
    public Object version() {
        return machine.version();
    }

    @Override
    public Target find(String account, String subject) {
        if (subject.startsWith("$JS.")) {
            return findForRequest(account, subject);
        }
        // Looking up a wildcard could visit all subjects of the account.
        if (!Subjects.isValidLiteral(subject) || subject.startsWith("$SYS.") || subject.startsWith("$MQTT.")) {
            return null;
        }
        String name = machine.overlapping(account, Subjects.toUtf8(subject), null);
        KnownStream stream = name == null ? null : named(new Name(account, name));
        // Without acks the stream only records, and the answer is up to other subscribers.
        return stream == null || stream.assignment.config().noAck() ? null : stream;
    }

    private Target findForRequest(String account, String subject) {
        for (String prefix : REQUESTS) {
            if (subject.startsWith(prefix)) {
                int end = subject.indexOf('.', prefix.length());
                String asked = Subjects.toUtf8(subject.substring(prefix.length(), end < 0 ? subject.length() : end));
                FormerNames names = hosts.accounts().formerNames(account);
                KnownStream stream = named(new Name(account, names.resolve(asked)));
                return stream != null && stream.takes(prefix, asked) ? stream : null;
            }
        }
        return null;
    }

    private KnownStream named(Name name) {
        Cache known = cache;
        Object version = version();
        if (known.version != version) {
            known = new Cache(version, new ConcurrentHashMap<>());
            cache = known;
        }
        KnownStream stream = known.streams.get(name);
        if (stream == null || !stream.isCurrent()) {
            StreamAssignment assignment = machine.state().stream(name.account, name.stream);
            if (assignment == null) {
                return null;
            }
            stream = new KnownStream(name, version, assignment);
            known.streams.put(name, stream);
        }
        return stream;
    }

    /** A leader that hangs cannot tell the clients whose pulls it has. */
    private void reportLostPulls(Leader lost) {
        Map<String, List<String>> byAccount = new HashMap<>();
        for (StreamAssignment stream :
                machine.state().groupStreams(lost.group()).all()) {
            List<String> names = byAccount.computeIfAbsent(stream.account(), _ -> new ArrayList<>());
            Failover.names(stream.config()).forEach(name -> names.add(Subjects.fromUtf8(name)));
        }
        byAccount.forEach((account, streams) -> traffic.pullsLost(account, streams, lost.node()));
    }

    /** A stream as one version of the metadata and of the other regions shows it. */
    private final class KnownStream implements Target {
        private final Name name;
        private final Object version;
        private final StreamAssignment assignment;
        private final Account account;
        private final Key key;
        private final long remoteChanges;
        private final byte[] queue;

        /** Whether a stream of another region has its name or subjects, so that interest must decide. */
        private final boolean contested;

        /** Null for a replicated stream. */
        private final Leader solo;

        private final boolean isBucket;
        private final boolean isRemoteBucket;

        KnownStream(Name name, Object version, StreamAssignment assignment) {
            this.name = name;
            this.version = version;
            this.assignment = assignment;
            this.account = hosts.accounts().get(name.account);
            this.key = new Key(name.account, assignment.generation());
            this.remoteChanges = account.remote().changes();
            Standing standing = account.remote().standing(assignment.config());
            this.contested =
                    standing.successor() != null || !standing.conflicts().isEmpty();
            this.queue = StreamSubscriptions.publishQueue(
                            name.account, hosts.control().options().domain())
                    .getBytes(StandardCharsets.ISO_8859_1);
            String node = SoloNames.node(assignment.group());
            this.solo = node == null ? null : new Leader(assignment.group(), node, 0);
            this.isBucket = Failover.firstName(assignment.config()).startsWith("OBJ_");
            this.isRemoteBucket =
                    isBucket && !hosts.control().options().serverName().equals(node);
        }

        boolean isCurrent() {
            return version == version() && remoteChanges == account.remote().changes();
        }

        /** Whether this stream's leader takes such a request under that name. */
        boolean takes(String prefix, String asked) {
            StreamConfig config = assignment.config();
            // Under a former name, management reads the superseded stream, and only the metadata leader forwards that.
            if (!asked.equals(name.stream)
                    && (prefix.equals(MSG_GET) || machine.state().stream(name.account, asked) != null)) {
                return false;
            }
            return !prefix.equals(DIRECT_GET) || (config.allowDirect() && (isBucket || readsAtLeader()));
        }

        private boolean readsAtLeader() {
            return ReplicaCount.readsAtLeader(account.access().limits(), assignment.config());
        }

        @Override
        public boolean anyReplicaAnswers(String subject) {
            return isBucket && subject.startsWith(DIRECT_GET) && !readsAtLeader();
        }

        @Override
        public boolean hasReplicaHere() {
            return account.directory().loopOf(name.stream) != StreamDirectory.NOWHERE;
        }

        @Override
        public Key key() {
            return key;
        }

        @Override
        public boolean keepsRequests() {
            return solo == null
                    || !assignment.target().isEmpty()
                    || isRemoteBucket
                    || (!justMoved.isEmpty() && justMoved.containsKey(key));
        }

        @Override
        public boolean takesNumberedBatches() {
            return machine.state().supports(ClusterFeature.SAFE_DEFAULTS);
        }

        @Override
        public Leader leader() {
            KnownStream now = serving();
            if (now == null) {
                return null;
            }
            return now.solo == null ? groups.of(now.assignment.group()) : now.solo;
        }

        @Override
        public boolean mayGetLeader() {
            return serving() != null;
        }

        /** The stream as it is now. Null if it is gone or contested. */
        private KnownStream serving() {
            KnownStream now = isCurrent() ? this : named(name);
            return now == null || now.contested || now.key.generation() != key.generation() ? null : now;
        }

        @Override
        public byte[] queue() {
            return queue;
        }

        @Override
        public boolean usesQueue() {
            return hosts.control().context().regional();
        }

        @Override
        public boolean isMember(String node) {
            NodeEntry entry = machine.state().node(node);
            return entry != null && entry.state() != NodeEntry.State.REMOVED;
        }

        @Override
        public Admitted admit(RequestId id, Consumer<byte[]> answers) {
            StreamLeaders.Receiver receiver = account.receivers().get(name.stream);
            return receiver == null ? null : receiver.admit(id, answers);
        }
    }
}
