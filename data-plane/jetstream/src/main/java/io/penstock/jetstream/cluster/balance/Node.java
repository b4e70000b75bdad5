package io.penstock.jetstream.cluster.balance;

import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.placement.MoveRoom;
import io.penstock.jetstream.cluster.placement.Placement;
import io.penstock.jetstream.cluster.rpc.NodeLoad;
import io.penstock.jetstream.cluster.rpc.NodeLoad.Size;
import io.penstock.jetstream.quota.QuotaKey;
import java.util.ArrayList;
import java.util.List;

/** A node as it will be once the running and planned moves have ended. Lives for one round. */
final class Node {
    /** An optional move fills a node to at most this share of its capacity. */
    static final double TARGET = 0.75;

    /** Above this share, data moves away. */
    static final double FULL = 0.80;

    /** A required move fills a node to at most this share. Above it, the node gives up leadership. */
    static final double CRITICAL = 0.90;

    /** A stream's move is cancelled when it would fill a node above this share. */
    static final double OVERFULL = 0.95;

    /** A loop that is busy for this share of its time is relieved. */
    static final double HOT = 0.70;

    /** An optional move leaves the receiving loop less busy than this. */
    static final double WARM = 0.60;

    /** A stream costs memory and work even when it is empty, so it weighs this many bytes more than it stores. */
    static final long STREAM_WEIGHT = 4L << 20;

    final String name;
    final NodeEntry entry;
    final String zone;
    final Plan.Presence presence;
    final long capacity;
    final long maxFile;
    final long disk;
    final double[] loops;

    /** The groups that have this node in their target, with its solo group. */
    final List<Group> groups = new ArrayList<>();

    Size size = Size.ZERO;

    /** Bytes that are moving away but are still on the disk. */
    long leavingBytes;

    /** The part of {@link #leavingBytes} that moves to another group on this node. */
    long returningBytes;

    /** Whether data is being copied here. The free space that the node reports is then out of step with its streams. */
    boolean receiving;

    /** @param load null if the node did not answer */
    Node(NodeEntry entry, String zone, Plan.Presence presence, NodeLoad load) {
        this.name = entry.name();
        this.entry = entry;
        this.zone = zone;
        this.presence = presence;
        this.capacity = load == null ? 1 : Math.max(1, load.capacity());
        this.maxFile = load == null ? 0 : load.maxFile();
        this.disk = load == null ? QuotaKey.MAX_AMOUNT : Math.max(1, load.disk());
        this.loops = load == null
                ? new double[0]
                : load.loops().stream().mapToDouble(busy -> busy).toArray();
    }

    boolean online() {
        return presence == Plan.Presence.ONLINE || presence == Plan.Presence.SETTLING;
    }

    boolean is(NodeEntry.State state) {
        return entry.state() == state;
    }

    /** Whether the node takes part in optional moves. */
    boolean settled() {
        return presence == Plan.Presence.ONLINE && is(NodeEntry.State.MEMBER);
    }

    boolean accepts(List<String> tags) {
        return online() && is(NodeEntry.State.MEMBER) && Placement.matches(entry.tags(), tags);
    }

    boolean hasRoom(Size added, double share) {
        return added.bytes() == 0 || size.bytes() + leavingBytes + added.bytes() <= capacity * share;
    }

    /** What moves may add before the node is filled to this share. Negative if it is fuller. */
    MoveRoom.Space space(double share) {
        long held = size.bytes() + leavingBytes;
        return new MoveRoom.Space((long) (capacity * share) - held + returningBytes, (long) (disk * share) - held);
    }

    double use() {
        return (double) size.bytes() / capacity;
    }

    /** The quantity that spreading evens out. */
    double weight() {
        return weightOf(size);
    }

    double weightOf(Size part) {
        return (double) (part.bytes() + part.streams() * STREAM_WEIGHT) / capacity;
    }

    double busiestLoop() {
        double most = 0;
        for (double busy : loops) {
            most = Math.max(most, busy);
        }
        return most;
    }
}
