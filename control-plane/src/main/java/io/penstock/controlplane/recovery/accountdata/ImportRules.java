package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.streams.stream.StreamAccess.Inventory;
import io.penstock.support.snapshot.RestorePause;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Decides what becomes of each stream of a file in one account. Pure. */
final class ImportRules {
    /**
     * The importing account.
     *
     * @param regions those in which it is open, its home first; empty where the service has one
     * @param maxReplicas the most that the service places
     * @param replicas what the caller wants for every stream, or null
     */
    record Target(String account, List<String> regions, int maxReplicas, Integer replicas) {}

    /** What to do with a stream. */
    sealed interface Step {
        /** @param region null where the service has one */
        record Restore(ObjectNode config, String region) implements Step {}

        /** An earlier import of this file has made the stream. */
        record Done(StreamInfo stream) implements Step {}

        record Skip(String reason) implements Step {}
    }

    private final Manifest manifest;
    private final Target target;
    private final Set<String> exported;
    private final Set<String> deleted;

    /** The account's streams before the import, also by their former names. */
    private final Map<String, StreamInfo> present = new HashMap<>();

    ImportRules(Manifest manifest, Target target, Inventory inventory) {
        this.manifest = manifest;
        this.target = target;
        this.exported = manifest.streams().stream().map(Manifest.Entry::name).collect(Collectors.toSet());
        this.deleted = Set.copyOf(inventory.deleted());
        inventory.missing().forEach(name -> present.put(name, StreamInfo.NONE));
        inventory
                .living()
                .forEach(found -> found.info().formerNames().forEach(name -> present.put(name, found.info())));
        inventory.living().forEach(found -> present.put(found.name(), found.info()));
    }

    Step decide(ExportReader.Stream stream) {
        if (deleted.contains(stream.entry().name())) {
            return new Step.Skip(
                    "A deleted stream that can still be restored has this name. Delete it for good first.");
        }
        StreamInfo namesake = present.get(stream.entry().name());
        if (namesake != null) {
            return manifest.id().equals(mark(namesake))
                    ? new Step.Done(namesake)
                    : new Step.Skip("The account has another stream of this name, which was left as it is.");
        }
        Optional<String> stranger = localOrigins(stream.config()).stream()
                .filter(origin -> present.containsKey(origin) && !mayCopy(present.get(origin)))
                .findFirst();
        if (stranger.isPresent()) {
            return new Step.Skip("It would copy this account's own " + stranger.get()
                    + ", which is not the exported stream and could lose messages to it.");
        }
        ObjectNode config =
                withReplicas(PortableConfig.of(stream.config(), stream.entry().name()));
        config.withObjectProperty("metadata").put(StreamInfo.RESTORED_FROM, manifest.id());
        RestorePause.apply(config);
        String asked = config.at("/placement/cluster").asText();
        if (target.regions().contains(asked)) {
            return new Step.Restore(config, asked);
        }
        if (config.get("placement") instanceof ObjectNode placement) {
            placement.remove("cluster");
        }
        return new Step.Restore(
                config, target.regions().isEmpty() ? null : target.regions().getFirst());
    }

    /** A work queue or an interest stream gives up what is copied from it. */
    private boolean mayCopy(StreamInfo origin) {
        boolean original = manifest.account().equals(target.account());
        return manifest.isOfSameAccount(mark(origin)) || (original && "limits".equals(origin.retention()));
    }

    private ObjectNode withReplicas(ObjectNode config) {
        if (target.replicas() != null) {
            return MetadataFlag.SINGLE_REPLICA.set(
                    config.put("num_replicas", target.replicas()), target.replicas() == 1);
        }
        return config.put("num_replicas", Math.min(replicas(config), target.maxReplicas()));
    }

    /** How a stream that an earlier import has made differs from the exported one. */
    List<String> notesOnEarlier(ExportReader.Stream stream, StreamInfo made) {
        int before = replicas(stream.config());
        return made.replicas() == before
                ? List.of()
                : List.of("Its number of replicas is " + made.replicas() + ", and was " + before + ".");
    }

    /** How a new stream differs from the exported one, and what it lacks to work. */
    List<String> notes(ExportReader.Stream stream, StreamInfo made) {
        List<String> notes = new ArrayList<>(notesOnEarlier(stream, made));
        String region = stream.config().at("/placement/cluster").asText();
        if (!region.isEmpty()
                && !target.regions().isEmpty()
                && !target.regions().contains(region)) {
            notes.add(
                    "It is in " + target.regions().getFirst() + ", because the account is not open in " + region + ".");
        }
        if (made.messages() < stream.messages()) {
            notes.add("It has " + made.messages() + " of " + stream.messages()
                    + " exported messages. Its maximum age or their TTL may have removed the others.");
        }
        localOrigins(stream.config()).stream()
                .filter(origin -> !exported.contains(origin) && !present.containsKey(origin))
                .findFirst()
                .ifPresent(origin -> notes.add("It waits for its origin " + origin + ", which the file lacks."));
        if (PortableConfig.externalOrigins(stream.config()).findAny().isPresent()) {
            notes.add("It copies from another account or an edge site, and waits until this account can reach that.");
        }
        return notes;
    }

    private static List<String> localOrigins(JsonNode config) {
        return PortableConfig.localOrigins(config)
                .map(origin -> origin.path("name").asText())
                .toList();
    }

    private static int replicas(JsonNode config) {
        return config.path("num_replicas").asInt(1);
    }

    private static String mark(StreamInfo stream) {
        return stream.metadata().path(StreamInfo.RESTORED_FROM).asText();
    }
}
