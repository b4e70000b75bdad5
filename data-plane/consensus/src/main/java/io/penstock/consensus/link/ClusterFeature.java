package io.penstock.consensus.link;

/**
 * What nodes can do from some version of the peer protocol on. A released version never changes, and all new features of a
 * release share one version.
 */
public enum ClusterFeature {
    /** Large frames are sent in fragments. */
    FRAGMENTS(2),
    /** The records that spread a removal of messages over several entries. */
    DEFERRED_CLEANUP(2),
    /** The metadata records the version that all nodes have reached. */
    CLUSTER_VERSION(3),
    /** The records of mirrors, sources, schedules and counters, and the consumers of shared streams. */
    SOURCING(3),
    /** Priority groups, flow control by acks, dead letters and ordering by key. */
    CONSUMER_FEATURES(3),
    /** A tick names how many messages it removes at most. */
    EXPIRY_LIMIT(3),
    /** The balancer's records and measurements. */
    BALANCING(4),
    /** Stores write their manifests in chunks. */
    CHUNKED_MANIFESTS(4),
    /** A node reports only what has changed in its status. */
    STATUS_UPDATES(4),
    /** A batch's message counts once if it arrives both directly and forwarded. */
    FORWARDED_BATCHES(4),
    /** The records and files of streams that archive to object storage. */
    ARCHIVING(5),
    /** The schemas of streams. */
    SCHEMAS(6),
    /** The headers with which a producer numbers its messages. */
    PRODUCER_HEADERS(6),
    /** MQTT sessions. */
    MQTT(7),
    /** A stream's state is moved, restored and repaired in parts. */
    STATE_PARTS(8),
    /** The record that discards the oldest messages of an MQTT queue. */
    MQTT_DISCARD(8),
    /** Nodes compare their stores and logs, and recover groups. */
    STORE_CHECKS(9),
    /** The metadata names the streams that were deleted. */
    DELETED_STREAMS(9),
    /** A stream that the metadata has lost or does not know gets another generation. */
    RENUMBERING(9),
    /** Nodes compare their clocks. */
    CLOCK_CHECKS(9),
    /** A log's time may go back, and streams keep their messages' times in order themselves. */
    KEEP_ORDER(9),
    /** Archived objects are deleted only after a grace period. */
    ARCHIVE_GRACE(9),
    /** Replicas and the target of a move report trouble with the object store. */
    ARCHIVE_CHECKS(9),
    /** Patterns with lookaround, and Avro names outside the specification. */
    SCHEMA_SYNTAX(10),
    /** MQTT's records that change subscriptions without losing messages, and topic filters with escapes. */
    MQTT_CHANGES(10),
    /** The stream of MQTT's dead letters, and the count of those that did not fit. */
    MQTT_DEAD_LETTERS(10),
    /** The record that gives stored messages their TTLs. */
    STORED_TTLS(10),
    /** The records of failover mirrors, and the former names of promoted streams. */
    FAILOVER(10),
    /** Held messages, nak delays and the managed fields of consumers. */
    WORKER_SETTINGS(10),
    /** Patterns with ECMAScript's names of Unicode properties. */
    UNICODE_PROPERTIES(11),
    /** Streams note the number of replicas that they were declared with. */
    DECLARED_REPLICAS(11),
    /** The acks of held messages that name their consumer's generation. */
    HOLD_ACKS(11),
    /** An origin records to which standby it hands over, and that standby's region completes the promotion. */
    HANDOVER(12),
    /** A voter keeps its promise to a leader that returns during an election, so leaders may wait out a stall. */
    WAITING_LEADERS(12),
    /** A client's node numbers its requests, and resends them to a stream's next leader. */
    RESENDS(12),
    /** Nodes report their health to each other. */
    HEALTH_REPORTS(12),
    /** Standbys take cuts of their origins' state, and origins record their deletions for them. */
    CUTS(16),
    /** The publishes that a move's source forwards carry the mark of the publisher's node. */
    MOVE_MARKS(16),
    /** A restored interest stream lists the messages that none of its consumers needed. */
    UNCLAIMED_MESSAGES(16),
    /** A client's node sends a publish to the streams that import it, and marks its other copies. */
    RESENT_IMPORTS(17),
    /** A superseded stream records its successor, and stores no more markers. */
    SUPERSESSION(17),
    /** The metadata keeps the creation time of a stream that is restored or adopted. */
    CREATION_TIMES(17),
    /** An origin records where each of its leaders began. */
    EPOCHS(17),
    /** Each leader sends a consumer's new dead letters under a producer id of its own. */
    LEADERS_PRODUCERS(17),
    /** An update turns a superseded stream into a standby. */
    DEMOTION(17),
    /** A promotion marks the consumers that clients made on a queue's standby, and retention ignores them. */
    MIRROR_READERS(17);

    private final int version;

    ClusterFeature(int version) {
        this.version = version;
    }

    /** The first version that has the feature. */
    public int version() {
        return version;
    }

    /** @param reached the version of a link or of the cluster; 0 when there is none */
    public boolean isSupportedBy(int reached) {
        return reached >= version;
    }
}
