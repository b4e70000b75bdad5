package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.group.GroupName;

/** The metadata's names for the groups of streams that only one node has. */
public final class SoloNames {
    private static final String PREFIX = GroupName.soloOf("");

    private SoloNames() {}

    public static String group(String node) {
        return GroupName.soloOf(node);
    }

    /** The node of such a group, null for a replicated group. */
    public static String node(String group) {
        return group.startsWith(PREFIX) ? group.substring(PREFIX.length()) : null;
    }
}
