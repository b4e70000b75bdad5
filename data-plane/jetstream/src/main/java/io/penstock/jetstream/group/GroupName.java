package io.penstock.jetstream.group;

/**
 * The names of a group. A node has several solo logs for its streams with one replica; the metadata knows them as one
 * group.
 *
 * @param local on this node
 * @param assigned in the metadata
 * @param replicated whether other nodes have the same log
 */
public record GroupName(String local, String assigned, boolean replicated) {
    /** The first solo log. */
    public static final String SOLO = "solo";

    /** The local name of a solo log. */
    public static String solo(int index) {
        return index == 0 ? SOLO : SOLO + "-" + index;
    }

    /** The metadata's name for the solo logs of a node. */
    public static String soloOf(String node) {
        return SOLO + ":" + node;
    }

    /** The names of the group that has this local name on the node. */
    public static GroupName of(String local, String node) {
        boolean solo = local.equals(SOLO) || local.startsWith(SOLO + "-");
        return new GroupName(local, solo ? soloOf(node) : local, !solo);
    }
}
