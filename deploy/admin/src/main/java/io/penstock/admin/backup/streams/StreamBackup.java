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
import io.penstock.support.snapshot.CopyCheck;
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
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
    private final CopyCheck check = new CopyCheck();
    private final Queue<String> failedAccounts = new ConcurrentLinkedQueue<>();
    private List<Account> accounts;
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

        /** Why the streams could not be listed, or null. */
        String unlisted;

        Place(String account, Region region) {
            this.account = account;
            this.region = region;
        }

        void forget() {
            copied.clear();
            failed.clear();
        }

        @Override
        public String toString() {
            return "account " + account + " in " + region.name();
        }
    }

    private interface Work<T> {
        T run(Link link) throws IOException;
    }

    private interface Pass {
        void run(GroupCopy group) throws IOException;
    }

    private interface Review {
        Review NONE = (_, _, _) -> {};

        void run(Place place, Link link, List<JsonNode> infos) throws IOException;
    }

    public StreamBackup(Nodes nodes, Backup backup, Workers workers) {
        this.nodes = nodes;
        this.backup = backup;
        this.workers = workers;
    }

    /** Accounts that imports join follow one {@link CopyOrder}, across regions. */
    public void copy(List<Account> accounts) throws IOException {
        this.accounts = accounts;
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
        pass("Copying streams", group -> group.copyAll(group.survey(Review.NONE), Set.of()));
    }

    /**
     * Brings the list of streams and their configurations to the present, and copies again what may lack a job. The control
     * plane's database has notes on streams, so call this right after its snapshot.
     *
     * @param present the accounts as they are now, whose new imports count too
     */
    public void catchUp(List<Account> present) throws IOException {
        imports = new Imports(Stream.concat(accounts.stream(), present.stream()).toList());
        pass("Looking for streams that changed meanwhile", GroupCopy::catchUp);
    }

    private void noteChanges(Place place, Link link, List<JsonNode> infos) throws IOException {
        Map<String, JsonNode> now = new HashMap<>();
        infos.forEach(info -> now.put(name(info), info));
        for (Copied before : List.copyOf(place.copied.values())) {
            String name = before.copy().name();
            CopyOrder.StreamId id =
                    new CopyOrder.StreamId(place.account, name, before.copy().created());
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
                    check.dropped(id);
                } else if (changed) {
                    place.copied.put(
                            name, new Copied(before.copy().withConfig(config), before.configHash(), before.state()));
                }
            } else if (!place.failed.containsKey(name)) {
                place.copied.remove(name);
                check.gone(id);
            }
        }
    }

    private void pass(String phase, Pass pass) throws IOException {
        Map<String, List<Place>> groups = places.stream()
                .filter(place -> place.unlisted == null)
                .collect(Collectors.groupingBy(
                        place -> imports.groupOf(place.account), LinkedHashMap::new, Collectors.toList()));
        workers.each(phase, groups.values(), group -> {
            try (GroupCopy copy = new GroupCopy(group)) {
                pass.run(copy);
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

        /** The accounts that are not deleted. */
        private List<String> accountIds() {
            return group.stream()
                    .map(place -> place.account)
                    .filter(account -> !gone.contains(account))
                    .distinct()
                    .toList();
        }

        CopyOrder survey(Review review) throws IOException {
            List<JsonNode> infos = new ArrayList<>();
            for (Place place : group) {
                for (JsonNode info :
                        at(place, link -> list(place, link, review)).orElse(List.of())) {
                    infos.add(info);
                    where.put(info, place);
                }
            }
            CopyOrder order =
                    new CopyOrder(infos, this::consumers, this::accountOf, imports.around(group.getFirst().account));
            check.listed(accountIds(), order);
            return order;
        }

        /** Streams get one more copy at most, because a tenant that keeps relinking them must not keep the backup from ending. */
        void catchUp() throws IOException {
            CopyOrder order = survey(StreamBackup.this::noteChanges);
            if (copyAll(order, check.joined(check.risks(accountIds())))) {
                survey(Review.NONE);
            }
            accountIds().forEach(check::finished);
            for (String account : accountIds()) {
                check.risks(List.of(account)).stream()
                        .findFirst()
                        .ifPresent(link -> failedAccounts.add("account " + account + ": " + link.risk()));
            }
        }

        /** Copies these streams and all that have no copy yet. Returns false if there are none. */
        boolean copyAll(CopyOrder order, Set<CopyOrder.StreamId> again) throws IOException {
            Predicate<JsonNode> isDue = info -> !where.get(info).failed.containsKey(name(info))
                    && (!where.get(info).copied.containsKey(name(info)) || again.contains(order.id(info)));
            Map<String, List<CopyOrder.Held>> held = order.held().stream()
                    .filter(stream -> isDue.test(stream.info()))
                    .collect(Collectors.groupingBy(stream -> accountOf(stream.info())));
            List<JsonNode> due = order.all().stream().filter(isDue).toList();
            for (JsonNode info : due) {
                Place place = where.get(info);
                for (String account : order.heldBefore(info)) {
                    held.getOrDefault(account, List.of()).forEach(this::hold);
                    held.remove(account);
                }
                order.republishersTo(info).stream()
                        .filter(sender -> isDue.test(sender.info()))
                        .forEach(this::hold);
                Runnable frozen = () -> order.lastFedBy(info).forEach(this::feedersCopied);
                Optional<Copied> copied = at(place, link -> copyOrNote(place, link, info, frozen));
                Optional<CopyOrder.Held> hold =
                        Optional.ofNullable(holds.get(place.account)).flatMap(own -> own.release(info));
                if (copied.isPresent()) {
                    check.copied(order.id(info), copied.get().state(), hold);
                } else if (!place.copied.containsKey(name(info))) {
                    check.gone(order.id(info));
                }
            }
            return !due.isEmpty();
        }

        private void hold(CopyOrder.Held stream) {
            holds.computeIfAbsent(accountOf(stream.info()), _ -> new CopyHolds(List.of(), this::askLeader))
                    .add(stream);
        }

        private void feedersCopied(JsonNode info) {
            Optional.ofNullable(holds.get(accountOf(info))).ifPresent(own -> own.feedersCopied(info));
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
                return link.retrying(() -> askOnce(link, info, body));
            } catch (AccountGoneException e) {
                throw new IOException(e);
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

    /** A refusal is an answer. A node of 0.6 refuses each time, and waiting for it would hold up the backup. */
    private static JsonNode askOnce(Link link, JsonNode info, ObjectNode body) throws IOException {
        try {
            return link.api("STREAM.SNAPSHOT." + name(info), body);
        } catch (BrokerException e) {
            if (e.code() == 0) {
                throw e;
            }
            return Json.object();
        }
    }

    private static List<JsonNode> list(Place place, Link link, Review review) throws IOException {
        try {
            List<JsonNode> infos = list(place, link);
            review.run(place, link, infos);
            // A list can name a stream twice if another is created between its pages.
            Set<String> names = new HashSet<>();
            return infos.stream().filter(info -> names.add(name(info))).toList();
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

    /** Null if nothing was copied. An earlier copy then stays. */
    private Copied copyOrNote(Place place, Link link, JsonNode info, Runnable frozen) throws IOException {
        String name = name(info);
        String part = "stream-%06d".formatted(parts.incrementAndGet());
        try {
            Copied copied = link.retrying(() -> copyInTurn(place, link, info, part, frozen));
            place.copied.put(name, copied);
            return copied;
        } catch (TooLargeException e) {
            place.failed.put(name, e.getMessage());
        } catch (BrokerException e) {
            if (e.code() != BrokerException.NO_STREAM) {
                place.failed.put(name, e.getMessage());
            }
        }
        return null;
    }

    private Copied copyInTurn(Place place, Link link, JsonNode info, String partName, Runnable frozen)
            throws IOException {
        if (info.at("/state/bytes").asLong() <= MAX_PARALLEL_STREAM_BYTES) {
            return copy(place, link, info, partName, frozen);
        }
        synchronized (largeStream) {
            return copy(place, link, info, partName, frozen);
        }
    }

    private Copied copy(Place place, Link link, JsonNode info, String partName, Runnable frozen) throws IOException {
        ObjectNode config = StreamPart.configOf(info);
        try (SnapshotReceiver receiver = new SnapshotReceiver(link.connection())) {
            JsonNode state = link.api("STREAM.SNAPSHOT." + name(info), Json.MAPPER.valueToTree(receiver.request()))
                    .path("state");
            frozen.run();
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

    /** The accounts whose copies do not fit together, each with a reason. */
    public List<String> failedAccounts() {
        return List.copyOf(failedAccounts);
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
