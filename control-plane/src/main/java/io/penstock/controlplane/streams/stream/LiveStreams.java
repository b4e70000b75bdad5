package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.tenancy.Scope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Tells which of some streams serves a name. After a failover that is the promoted mirror. Pure. */
public final class LiveStreams {
    private final Map<String, StreamInfo> byName = new HashMap<>();

    /** The CDI event that lets what belongs to a stream follow its name. It is fired in a transaction, and repeatedly. */
    public record Seen(Scope scope, String account, LiveStreams streams) {}

    public LiveStreams(List<StreamInfo> streams) {
        List<StreamInfo> serving = streams.stream()
                .filter(info -> !info.isSuperseded() && info.namesakes().isEmpty())
                .toList();
        // A mirror for the way back has the name of the stream that it will replace, but does not serve it yet.
        serving.stream().filter(info -> !info.isMirror()).forEach(info -> byName.put(info.name(), info));
        serving.forEach(info -> info.formerNames().forEach(name -> byName.put(name, info)));
    }

    public Optional<StreamInfo> serving(String name) {
        return Optional.ofNullable(byName.get(name));
    }
}
