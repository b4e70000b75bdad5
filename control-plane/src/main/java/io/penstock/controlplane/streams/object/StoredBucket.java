package io.penstock.controlplane.streams.object;

import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamKind;

/** An object bucket's stream, and the name in its subjects. After a failover neither follows from the other. */
record StoredBucket(String stream, String name) {
    static StoredBucket of(StreamInfo info) {
        return new StoredBucket(
                info.name(), StreamKind.OBJECT_BUCKET.name(FailoverMetadata.bucketStream(info.config())));
    }
}
