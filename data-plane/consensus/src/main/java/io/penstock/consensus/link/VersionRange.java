package io.penstock.consensus.link;

import java.util.OptionalInt;
import java.util.stream.Stream;

/** The versions of the peer protocol that a node supports. Two nodes use the highest version that both support. */
public record VersionRange(int lowest, int highest) {
    /** Nodes of this version send no range in their greeting. */
    public static final int FIRST = 1;

    /** The version of the last release, the only older one that can be in a cluster with this one. */
    public static final int LAST_RELEASE = 17;

    /** What this release supports. */
    public static final VersionRange SUPPORTED = new VersionRange(
            LAST_RELEASE,
            Stream.of(ClusterFeature.values())
                    .mapToInt(ClusterFeature::version)
                    .max()
                    .orElse(LAST_RELEASE));

    /** What to do about a node or a region whose versions are all too old. */
    public static final String UPGRADE_ADVICE =
            "upgrade all nodes to 0.6.0 first, or stop them all and start them on this release";

    public VersionRange {
        if (lowest < FIRST || highest < lowest || highest > 255) {
            throw new IllegalArgumentException("not a range of versions: " + lowest + " to " + highest);
        }
    }

    public static VersionRange only(int version) {
        return new VersionRange(version, version);
    }

    /** The highest common version; empty when the ranges do not overlap. */
    OptionalInt agree(VersionRange other) {
        int version = Math.min(highest, other.highest);
        return version >= Math.max(lowest, other.lowest) ? OptionalInt.of(version) : OptionalInt.empty();
    }

    @Override
    public String toString() {
        return lowest == highest ? "version " + lowest : "versions " + lowest + " to " + highest;
    }
}
