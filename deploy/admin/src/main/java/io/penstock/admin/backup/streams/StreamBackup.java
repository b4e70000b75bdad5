package io.penstock.admin.backup.streams;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.backup.archive.Backup;
import io.penstock.admin.backup.archive.BackupKey;
import io.penstock.admin.backup.archive.Manifest;
import io.penstock.admin.backup.archive.Manifest.StreamCopy;
import io.penstock.admin.backup.service.AccountGoneException;
import io.penstock.admin.backup.service.Installation.Account;
import io.penstock.admin.backup.service.Installation.Region;
import io.penstock.admin.backup.store.TooLargeException;
import io.penstock.admin.backup.work.Workers;
import io.penstock.admin.support.Json;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.support.snapshot.CopyHolds;
import io.penstock.support.snapshot.CopyOrder;
import io.penstock.support.snapshot.SnapshotReceiver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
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
    private Imports imports;

    /**
     * @param configHash that of the configuration in the stream's part
     * @param state as the node reported it for the archive
     */
    private record Copied(StreamCopy copy, String configHash, JsonNode state) {}

    /** An account's streams in one region. One thread works on it at a time. */
    private static final class Place {
        final String account;
        final Region region;
        final Map<String, Copied> copied = new LinkedHashMap<>();

        /** Reasons by the name of a stream. */
        final Map<String, String> failed = new LinkedHashMap<>();

        /** The same for streams whose copy may lack a message. */
        final Map<String, String> doubts = new LinkedHashMap<>();

        /** Why the streams could not be listed, or null. */
        String unlisted;

        Place(String account, Region region) {
            this.account = account;
            this.region = region;
        }

        void forget() {
            copied.clear();
            failed.clear();
            doubts.clear();
        }

        @Override
        public String toString() {
            return "account " + account + " in " + region.name();
        }
    }

    private interface Work<T> {
        T run(Link link) throws IOException;
    }

    private interface Review {
        void run(Place place, Link link, List<JsonNode> infos) throws IOException;
    }

    public StreamBackup(Nodes nodes, Backup backup, Workers workers) {
        this.nodes = nodes;
        this.backup = backup;
        this.workers = workers;
    }

    /** Accounts that imports join follow one {@link CopyOrder}, across regions. */
    public void copy(List<Account> accounts) throws IOException {
        imports = new Imports(accounts);
        for (Region region : nodes.regions()) {
            if (region.connected()) {
                accounts.stream()
                        .filter(Account::hasJetStream)
                        .forEach(account -> places.add(new Place(account.id(), region)));
            } else {
                regionsAway.add("all streams in " + region.name() + ": account-service reaches none of its nodes");
            }
        }
        pass("Copying streams", (_, _, _) -> {});
    }

    /**
     * Brings the list of streams and their configurations to the present. The control plane's database has notes on
     * streams, so call this right after its snapshot.
     */
    public void catchUp() throws IOException {
        pass("Looking for streams that changed meanwhile", StreamBackup::noteChanges);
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
                    place.copied.put(
                            name, new Copied(before.copy().withConfig(config), before.configHash(), before.state()));
                }
            } else if (!place.failed.containsKey(name)) {
                place.copied.remove(name);
                place.doubts.remove(name);
            }
        }
    }

    /** Copies every stream that is not copied yet. */
    private void pass(String phase, Review review) throws IOException {
        Map<String, List<Place>> groups = places.stream()
                .filter(place -> place.unlisted == null)
                .collect(Collectors.groupingBy(
                        place -> imports.groupOf(place.account), LinkedHashMap::new, Collectors.toList()));
        workers.each(phase, groups.values(), group -> {
            try (GroupCopy copy = new GroupCopy(group)) {
                copy.run(review);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            }
        });
    }

    /** One pass over accounts that imports join. It keeps connections open only for the account whose turn it is. */
    private final class GroupCopy implements AutoCloseable {
        private final List<Place> group;
        private final IdentityHashMap<JsonNode, Place> where = new IdentityHashMap<>();
        private final Map<Place, Link> links = new HashMap<>();

        /** Holds are renewed by another thread, so they have connections of their own. Each release closes one. */
        private final Map<Place, Link> holdLinks = new ConcurrentHashMap<>();

        private final Map<String, CopyHolds> holds = new HashMap<>();
        private final Set<String> gone = new HashSet<>();

        GroupCopy(List<Place> group) {
            this.group = group;
        }

        void run(Review review) throws IOException {
            List<JsonNode> infos = new ArrayList<>();
            for (Place place : group) {
                for (JsonNode info :
                        at(place, link -> listNew(place, link, review)).orElse(List.of())) {
                    infos.add(info);
                    where.put(info, place);
                }
            }
            CopyOrder order =
                    new CopyOrder(infos, this::consumers, this::accountOf, imports.around(group.getFirst().account));
            Map<String, List<CopyOrder.Held>> held =
                    order.held().stream().collect(Collectors.groupingBy(stream -> accountOf(stream.info())));
            for (JsonNode info : order.all()) {
                Place place = where.get(info);
                if (held.containsKey(place.account)) {
                    holds.put(place.account, new CopyHolds(held.remove(place.account), this::askLeader));
                }
                Copied copied = at(place, link -> copyNew(place, link, info)).orElse(null);
                CopyHolds own = holds.get(place.account);
                if (own != null && !own.release(info, copied == null ? info.path("state") : copied.state())) {
                    place.doubts.put(name(info), CopyHolds.LAPSED);
                }
            }
        }

        private String accountOf(JsonNode info) {
            return where.get(info).account;
        }

        /** Empty if the work gives null, or the account is deleted. */
        private <T> Optional<T> at(Place place, Work<T> work) throws IOException {
            if (gone.contains(place.account)) {
                return Optional.empty();
            }
            if (links.keySet().stream().anyMatch(open -> !open.account.equals(place.account))) {
                closeLinks();
            }
            try {
                return Optional.ofNullable(
                        work.run(links.computeIfAbsent(place, _ -> nodes.link(place.account, place.region))));
            } catch (AccountGoneException _) {
                gone.add(place.account);
                group.stream()
                        .filter(other -> other.account.equals(place.account))
                        .forEach(Place::forget);
                return Optional.empty();
            }
        }

        /** A stream that does not answer has none; its copy then reports the failure. */
        private List<JsonNode> consumers(JsonNode info) {
            try {
                return at(where.get(info), link -> link.retrying(() -> link.consumers(name(info))))
                        .orElse(List.of());
            } catch (BrokerException _) {
                return List.of();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private JsonNode askLeader(JsonNode info, ObjectNode body) throws IOException {
            Place place = where.get(info);
            Link link = holdLinks.computeIfAbsent(place, _ -> nodes.link(place.account, place.region));
            try {
                return link.retrying(() -> link.api("STREAM.SNAPSHOT." + name(info), body));
            } finally {
                if (body.at("/hold/seconds").asInt() == 0) {
                    link.close();
                }
            }
        }

        private void closeLinks() {
            links.values().forEach(Link::close);
            links.clear();
        }

        @Override
        public void close() {
            holds.values().forEach(CopyHolds::close);
            closeLinks();
        }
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

    /** Null if nothing was copied. */
    private Copied copyNew(Place place, Link link, JsonNode info) throws IOException {
        String name = name(info);
        if (place.copied.containsKey(name)) {
            return null;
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
        return place.copied.get(name);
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
            return new Copied(copy, hash(config), state);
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
            place.doubts.forEach(
                    (name, reason) -> missing.add("part of stream " + name + " of " + place + ": " + reason));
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
