package io.penstock.broker.internal;

import java.util.function.Consumer;

/** Tells a client's node where the leaders of its cluster's streams are. Any thread. */
public interface StreamLeaders {
    /** An object that is replaced whenever a publish subject may belong to another stream. */
    Object version();

    /** The stream whose leader takes this publish, ack, pull or get, or null if the message needs only ordinary routing. */
    Target find(String account, String subject);

    /** Whether every node understands one mark for all importers of a message. */
    default boolean takesMarkForAllImporters() {
        return false;
    }

    /** The leader of a Raft group in one term. */
    record Leader(String group, String node, long term) {}

    /** Identifies a stream. */
    record Key(String account, long generation) {}

    /** One stream. */
    interface Target {
        Key key();

        /**
         * Whether clients' nodes keep its requests until they are answered. They do if another leader can take over or has
         * just done so, and for an object bucket on another node, because a put waits until its deadline for a lost answer.
         */
        boolean keepsRequests();

        /** Whether every node that may lead it knows {@link RequestId.Kind#BATCH}, and traces a numbered publish. */
        boolean takesNumberedBatches();

        /** Whether the request is a direct get that followers answer too. Only those of object buckets have a target. */
        boolean anyReplicaAnswers(String subject);

        /** Whether this node has a replica that answers direct gets. */
        boolean hasReplicaHere();

        /** The last known leader. Null if the stream is gone, or its group has had no quorum for as long as requests wait. */
        Leader leader();

        /** Whether the stream still exists and serves its subjects, so that a missing leader may yet come. */
        boolean mayGetLeader();

        /** The queue group in which the stream takes publishes on a node with gateways. */
        byte[] queue();

        boolean usesQueue();

        /** Whether a node belongs to the stream's cluster, and so understands numbered requests. */
        boolean isMember(String node);

        /** As {@link Receiver#admit}, at the stream's leader on this node. */
        Admitted admit(RequestId id, Consumer<byte[]> answers);
    }

    /** Takes the numbered requests of a stream on its leader. */
    interface Receiver {
        /**
         * Returns null unless this node leads the stream in the request's term, and has admitted the previous request.
         *
         * @param answers sends an {@link AnswerBatch} to the request's sender
         */
        Admitted admit(RequestId id, Consumer<byte[]> answers);
    }

    /** A request that its leader will answer. */
    interface Admitted {
        /** @param received whether a subscription of JetStream got the request */
        void routed(boolean received);
    }
}
