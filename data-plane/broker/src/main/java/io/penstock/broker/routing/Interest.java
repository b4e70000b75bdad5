package io.penstock.broker.routing;

/**
 * What is told over routes: somebody here wants messages of this pattern.
 *
 * @param queue queue group, or null for every message
 * @param leafCluster the cluster behind a leaf link that wants them, or null for this node itself
 */
public record Interest(String account, String pattern, String queue, String leafCluster) {
    /** The same for a node that knows no leaf links. */
    public Interest untagged() {
        return leafCluster == null ? this : new Interest(account, pattern, queue, null);
    }
}
