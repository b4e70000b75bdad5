package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;

/** The format of the metadata's snapshots. */
final class MetaSnapshots {
    /** Adds the cluster version to format 2. Format 1 does not say since when a stream moves. */
    private static final int FORMAT_WITH_VERSION = 3;

    /** Adds whether the balancer is paused. */
    private static final int FORMAT_WITH_BALANCER = 4;

    /** Adds the latest deletions. Only this format is written. */
    private static final int FORMAT_WITH_DELETIONS = 5;

    private MetaSnapshots() {}

    static byte[] encode(MetaState state) {
        ByteWriter out = new ByteWriter(4096);
        out.u8(FORMAT_WITH_DELETIONS).varint(state.clusterVersion()).bool(state.balancerPaused());
        state.deleted().encode(out);
        out.varint(state.origin()).varint(state.nodes().size());
        for (NodeEntry node : state.nodes().values()) {
            MetaRecord.texts(out.text(node.name()).text(node.incarnation()), node.tags());
            out.text(node.state().name()).varint(node.joined());
        }
        out.varint(state.groups().size());
        for (GroupEntry group : state.groups().values()) {
            out.text(group.name()).varint(group.replicas()).varint(group.created());
            MetaRecord.texts(out, group.founders());
            MetaRecord.texts(out, group.target());
            MetaRecord.texts(out, group.ranked());
            MetaRecord.texts(out, group.rejoining());
        }
        for (String account : state.accounts()) {
            state.accountStreams(account).entries().forEach(stream -> write(out, stream));
        }
        return out.toBytes();
    }

    private static void write(ByteWriter out, StreamEntry stream) {
        StreamAssignment assignment = stream.assignment();
        MetaState.Move move = stream.move();
        out.text(assignment.account()).block(stream.json()).text(assignment.group());
        out.text(assignment.target()).block(move == null ? new byte[0] : JetStreamJson.write(move.desired()));
        out.varint(assignment.created()).varint(assignment.generation()).varint(assignment.version());
        out.varint(move == null ? 0 : move.since());
    }

    static MetaState decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        int format = in.u8();
        if (format < 1 || format > FORMAT_WITH_DELETIONS) {
            throw new IllegalStateException("metadata of unknown format " + format);
        }
        int version = format >= FORMAT_WITH_VERSION ? (int) in.varint() : 0;
        MetaState state = MetaState.EMPTY
                .withClusterVersion(version)
                .withBalancerPaused(format >= FORMAT_WITH_BALANCER && in.bool())
                .with(format >= FORMAT_WITH_DELETIONS ? DeletedStreams.decode(in) : DeletedStreams.UNLISTED)
                .withOrigin(in.varint());
        for (int i = in.length(); i > 0; i--) {
            state = state.with(new NodeEntry(
                    in.text(), in.text(), MetaRecord.texts(in), NodeEntry.State.valueOf(in.text()), in.varint()));
        }
        for (int i = in.length(); i > 0; i--) {
            state = state.with(readGroup(in));
        }
        while (in.hasMore()) {
            state = state.with(readStream(in, format));
        }
        return state;
    }

    private static GroupEntry readGroup(ByteReader in) {
        String name = in.text();
        int replicas = (int) in.varint();
        long created = in.varint();
        return new GroupEntry(
                name,
                replicas,
                MetaRecord.texts(in),
                MetaRecord.texts(in),
                MetaRecord.texts(in),
                MetaRecord.texts(in),
                created);
    }

    private static StreamEntry readStream(ByteReader in, int format) {
        String account = in.text();
        byte[] json = in.block();
        String group = in.text();
        String target = in.text();
        byte[] desired = in.block();
        StreamConfig config = JetStreamJson.readOwn(json, StreamConfig.class);
        StreamAssignment stream =
                new StreamAssignment(account, config, group, in.varint(), in.varint(), in.varint(), null, target);
        long since = format == 1 ? stream.created() : in.varint();
        MetaState.Move move =
                target.isEmpty() ? null : new MetaState.Move(JetStreamJson.readOwn(desired, StreamConfig.class), since);
        return new StreamEntry(stream, json, move);
    }
}
