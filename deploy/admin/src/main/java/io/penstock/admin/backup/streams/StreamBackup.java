package io.penstock.admin.backup.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.admin.backup.service.AccountGoneException;
import io.penstock.admin.backup.service.Installation.Region;
import io.penstock.admin.backup.store.TooLargeException;
import io.penstock.admin.backup.work.Workers;
import io.penstock.admin.support.Json;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.snapshot.CopyOrder;
import io.penstock.support.snapshot.SnapshotReceiver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/** Copies all streams into a backup. A stream that fails is noted as missing, and the others go on. */
public final class StreamBackup {
    /** Larger streams are copied one at a time, because each holds a larger part of its upload in memory. */
    private static final long MAX_PARALLEL_STREAM_BYTES = 256L << 30;

    private final Object largeStream = new Object();
    private final Nodes nodes;
    private final Backup backup;
    private final Workers workers;
    private final AtomicLong parts = new AtomicLong();
    private final List<Place> places = new ArrayList<>();
    private final List<String> regionsAway = new ArrayList<>();

    /** @param configHash that of the configuration in the stream's part */
    private record Copied(StreamCopy copy, String configHash) {}

    /** An account's streams in one region. One thread works on it at a time. */
    private static final class Place {
        final String account;
        final Region region;
        final Map<String, Copied> copied = new LinkedHashMap<>();

        /** Reasons by the name of a stream. */
        final Map<String, String> failed = new LinkedHashMap<>();

        /** Why the streams could not be listed, or null. */
        String unlisted;

        boolean empty;

        Place(String account, Region region) {
            this.account = account;
            this.region = region;
        }

        @Override
        public String toString() {
            return "account " + account + " in " + region.name();
        }
    }

    /** A stream as its region has listed it. */
    private record Listed(Place place, Link link) {}

    private interface Review {
        void run(Place place, Link link, List<JsonNode> infos) throws IOException;
    }

    public StreamBackup(Nodes nodes, Backup backup, Workers workers) {
        this.nodes = nodes;
        this.backup = backup;
        this.workers = workers;
    }

    /** The mirrors of other accounts' streams come first. Each account then follows its {@link CopyOrder}, across regions. */
    public void copy(List<String> accounts) throws IOException {
        for (Region region : nodes.regions()) {
            if (region.connected()) {
                accounts.forEach(account -> places.add(new Place(account, region)));
            } else {
                regionsAway.add("all streams in " + region.name() + ": account-service reaches none of its nodes");
            }
        }
        pass("Copying mirrors", (place, _, infos) -> place.empty = infos.isEmpty(), /* all= */ false);
        pass("Copying streams", (_, _, _) -> {}, /* all= */ true);
    }

    /**
     * Brings the list of streams and their configurations to the present. The control plane's database has notes on
     * streams, so call this right after its snapshot.
     */
    public void catchUp() throws IOException {
        // An account that was empty may have its first stream by now.
        places.forEach(place -> place.empty = false);
        pass("Looking for streams that changed meanwhile", StreamBackup::noteChanges, /* all= */ true);
    }

    private static void noteChanges(Place place, Link link, List<JsonNode> infos) throws IOException {
        Map<String, JsonNode> now = new HashMap<>();
        infos.forEach(info -> now.put(name(info), info));
        for (Copied before : List.copyOf(place.copied.values())) {
            String name = before.copy().name();
            // A deletion between two pages of a list hides another stream, so absence is confirmed.
            Optional<JsonNode> info = now.containsKey(name) || place.failed.containsKey(name)
                    ? Optional.ofNullable(now.get(name))
                    : link.retrying(() -> link.info(name));
            if (info.isPresent() && created(info.get()).equals(before.copy().created())) {
                ObjectNode config = StreamPart.configOf(info.get());
                boolean changed = !hash(config).equals(before.configHash());
                if (changed && config.path("sealed").asBoolean()) {
                    // A sealed stream claims to be whole, so it is copied again.
                    place.copied.remove(name);
                } else if (changed) {
                    place.copied.put(name, new Copied(before.copy().withConfig(config), before.configHash()));
                }
            } else if (!place.failed.containsKey(name)) {
                place.copied.remove(name);
            }
        }
    }

    /** @param all whether to copy every stream that is not copied yet, or only the mirrors of other accounts' streams */
    private void pass(String phase, Review review, boolean all) throws IOException {
        Map<String, List<Place>> open = places.stream()
                .filter(place -> !place.empty && place.unlisted == null)
                .collect(Collectors.groupingBy(place -> place.account, LinkedHashMap::new, Collectors.toList()));
        workers.each(phase, open.values(), account -> {
            List<Link> links = new ArrayList<>();
            List<JsonNode> infos = new ArrayList<>();
            IdentityHashMap<JsonNode, Listed> where = new IdentityHashMap<>();
            try {
                for (Place place : account) {
                    Link link = nodes.link(place.account, place.region);
                    links.add(link);
                    for (JsonNode info : listNew(place, link, review)) {
                        infos.add(info);
                        where.put(info, new Listed(place, link));
                    }
                }
                CopyOrder order = new CopyOrder(infos, info -> all ? consumers(where.get(info), info) : List.of());
                for (JsonNode info : all ? order.all() : order.externalMirrors()) {
                    copyNew(where.get(info).place, where.get(info).link, info);
                }
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (AccountGoneException e) {
                for (Place place : account) {
                    place.copied.clear();
                    place.failed.clear();
                    place.empty = true;
                }
            } finally {
                links.forEach(Link::close);
            }
        });
    }

    private static List<JsonNode> listNew(Place place, Link link, Review review) throws IOException {
        try {
            List<JsonNode> infos = list(place, link);
            review.run(place, link, infos);
            return infos.stream()
                    .filter(info -> !place.copied.containsKey(name(info)) && !place.failed.containsKey(name(info)))
                    .toList();
        } catch (BrokerException e) {
            place.unlisted = e.getMessage();
            return List.of();
        }
    }

    /** A stream that does not answer has none; its copy then reports the failure. */
    private static List<JsonNode> consumers(Listed listed, JsonNode info) {
        try {
            return listed.link.retrying(() -> listed.link.consumers(name(info)));
        } catch (BrokerException _) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<JsonNode> list(Place place, Link link) throws IOException {
        Link.Listing listing = link.retrying(link::list);
        List<JsonNode> infos = new ArrayList<>(listing.infos());
        // The nodes leave the MQTT streams out of their lists.
        List<String> unlisted = new ArrayList<>(listing.silent());
        unlisted.addAll(MqttStreams.NAMES);
        for (String name : unlisted) {
            try {
                if (!place.failed.containsKey(name)) {
                    link.retrying(() -> link.info(name)).ifPresent(infos::add);
                }
            } catch (BrokerException e) {
                place.failed.put(name, e.getMessage());
            }
        }
        return infos;
    }

    private void copyNew(Place place, Link link, JsonNode info) throws IOException {
        String name = name(info);
        if (place.copied.containsKey(name)) {
            return;
        }
        String part = "stream-%06d".formatted(parts.incrementAndGet());
        try {
            place.copied.put(name, link.retrying(() -> copyInTurn(place, link, info, part)));
        } catch (TooLargeException e) {
            place.failed.put(name, e.getMessage());
        } catch (BrokerException e) {
            if (e.code() != BrokerException.NO_STREAM) {
                place.failed.put(name, e.getMessage());
            }
        }
    }

    private Copied copyInTurn(Place place, Link link, JsonNode info, String partName) throws IOException {
        if (info.at("/state/bytes").asLong() <= MAX_PARALLEL_STREAM_BYTES) {
            return copy(place, link, info, partName);
        }
        synchronized (largeStream) {
            return copy(place, link, info, partName);
        }
    }

    private Copied copy(Place place, Link link, JsonNode info, String partName) throws IOException {
        ObjectNode config = StreamPart.configOf(info);
        try (SnapshotReceiver receiver = new SnapshotReceiver(link.connection())) {
            JsonNode state = link.api("STREAM.SNAPSHOT." + name(info), Json.MAPPER.valueToTree(receiver.request()))
                    .path("state");
            Manifest.Part part = backup.write(partName, state.path("bytes").asLong(), out -> {
                new StreamPart(config, state).writeTo(out);
                receiver.transferTo(out);
            });
            StreamCopy copy = new StreamCopy(
                    place.account,
                    place.region.name(),
                    name(info),
                    created(info),
                    state.path("messages").asLong(),
                    info.hasNonNull("superseded_by"),
                    null,
                    part);
            return new Copied(copy, hash(config));
        } catch (SnapshotReceiver.BrokenException e) {
            throw new BrokerException(e.getMessage(), e);
        }
    }

    public List<StreamCopy> copies() {
        return places.stream()
                .flatMap(place -> place.copied.values().stream())
                .map(Copied::copy)
                .toList();
    }

    /** What is not in the backup, and why. */
    public List<String> missing() {
        List<String> missing = new ArrayList<>(regionsAway);
        for (Place place : places) {
            if (place.unlisted != null) {
                missing.add("streams of " + place + ": " + place.unlisted);
            }
            place.failed.forEach((name, reason) -> {
                if (!place.copied.containsKey(name)) {
                    missing.add("stream " + name + " of " + place + ": " + reason);
                }
            });
        }
        return missing;
    }

    private static String name(JsonNode info) {
        return info.at("/config/name").asText();
    }

    private static String created(JsonNode info) {
        return info.path("created").asText();
    }

    private static String hash(JsonNode config) {
        return BackupKey.fingerprint(Json.bytes(config));
    }
}
