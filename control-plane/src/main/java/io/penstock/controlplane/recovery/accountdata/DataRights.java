package io.penstock.controlplane.recovery.accountdata;

import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.streams.stream.StreamKind;
import java.util.List;

/** What an export or import needs beside the permission for payloads: those for streams, consumers and its kinds of bucket. */
final class DataRights {
    private DataRights() {}

    static Scope requireRead(Scope scope, List<Manifest.Entry> streams) {
        scope.require(Permission.STREAMS_READ).require(Permission.CONSUMERS_READ);
        return requireForBuckets(scope, streams, Permission.KV_READ, Permission.OBJECTS_READ);
    }

    static Scope requireWrite(Scope scope, List<Manifest.Entry> streams) {
        scope.require(Permission.STREAMS_WRITE).require(Permission.CONSUMERS_WRITE);
        return requireForBuckets(scope, streams, Permission.KV_WRITE, Permission.OBJECTS_WRITE);
    }

    private static Scope requireForBuckets(
            Scope scope, List<Manifest.Entry> streams, Permission forValues, Permission forObjects) {
        for (Manifest.Entry stream : streams) {
            StreamKind kind = StreamKind.of(stream.name());
            if (kind != StreamKind.STREAM) {
                scope.require(kind == StreamKind.KV_BUCKET ? forValues : forObjects);
            }
        }
        return scope;
    }
}
