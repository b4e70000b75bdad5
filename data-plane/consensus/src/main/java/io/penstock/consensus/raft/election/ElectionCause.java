package io.penstock.consensus.raft.election;

/** Remembers what became of the last leader, to say why this replica was elected. Thread-safe. */
public final class ElectionCause {
    private static final String NO_LEADER = "the group had no leader";

    private String leader = "";
    private long leaderTerm;
    private boolean stopped;
    private long offeredTerm = -1;

    /** An append or a heartbeat arrived. */
    public synchronized void heard(String node, long term) {
        if (term >= leaderTerm) {
            leader = node;
            leaderTerm = term;
            stopped = false;
        }
    }

    public synchronized void processGone(String node) {
        stopped |= node.equals(leader);
    }

    /** The leader of a term asks this replica to take over. */
    public synchronized void offered(long term) {
        offeredTerm = term;
    }

    /** The cause in words. The last leader is forgotten. */
    public synchronized String elected() {
        String former = leader;
        leader = "";
        if (former.isEmpty()) {
            return NO_LEADER;
        }
        return "node " + former + (offeredTerm == leaderTerm ? " handed over" : stopped ? " stopped" : " went silent");
    }
}
