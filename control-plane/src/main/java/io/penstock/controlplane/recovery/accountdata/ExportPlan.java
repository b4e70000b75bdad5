package io.penstock.controlplane.recovery.accountdata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.MetadataFlag;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.region.RegionHealth;
import io.penstock.controlplane.recovery.accountdata.AccountDataResource.OmittedStream;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamAccess.Inventory;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.snapshot.CopyOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which streams an export holds, in which order and under which names. Pure. */
final class ExportPlan {
    private static final int MAX_FOLDER_CHARACTERS = 200;

    /** A stream of the account, and its place in the file. */
    record Part(StreamInfo stream, Manifest.Entry entry) {}

    private final List<Part> parts = new ArrayList<>();
    private final List<OmittedStream> leftOut = new ArrayList<>();
    private final Selection selection;
    private final CopyOrder order;

    /** The exported name for each present or former name. A promoted stream goes by its first, as it does for clients. */
    private final Map<String, String> exportedNames = new HashMap<>();

    /** Refuses a selection that cannot be exported whole now. */
    ExportPlan(Inventory inventory, Selection selection) {
        this(inventory, selection, _ -> List.of());
    }

    /** @param consumers gives the infos of a stream's consumers, whose dead letters bear on the order */
    ExportPlan(Inventory inventory, Selection selection, Function<String, List<JsonNode>> consumers) {
        this.selection = selection;
        List<StreamInfo> all = inventory.living().stream()
                .map(Found::info)
                .sorted(Comparator.comparing(StreamInfo::name))
                .toList();
        all.stream()
                .filter(ExportPlan::servesClients)
                .forEach(info -> Stream.concat(Stream.of(info.name()), info.formerNames().stream())
                        .forEach(name -> exportedNames.put(name, info.firstName())));
        inventory.deleted().stream()
                .filter(selection::has)
                .forEach(name -> leftOut.add(new OmittedStream(name, "It is deleted. Restore it to export it.")));
        List<StreamInfo> exportable = new ArrayList<>();
        for (StreamInfo info : all) {
            Optional<String> omission = omission(info);
            if (omission.isEmpty()) {
                exportable.add(info);
            } else if (selection.has(info.name())) {
                leftOut.add(new OmittedStream(info.name(), omission.get()));
            }
        }
        List<StreamInfo> chosen = exportable.stream()
                .filter(info -> selection.has(info.firstName()))
                .toList();
        requireAnswers(inventory, selection, chosen);
        selection.requireFoundIn(exportable.stream().map(StreamInfo::firstName).toList());
        if (chosen.size() > Manifest.MAX_STREAMS) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An export has at most " + Manifest.MAX_STREAMS
                                    + " streams. Make several, with ?streams= and ?except=.")
                    .param("limit", Manifest.MAX_STREAMS);
        }
        order = order(chosen, consumers);
        place(chosen);
    }

    private static CopyOrder order(List<StreamInfo> streams, Function<String, List<JsonNode>> consumers) {
        return new CopyOrder(
                streams.stream().map(StreamInfo::json).toList(), json -> consumers.apply(new StreamInfo(json).name()));
    }

    /** The order that an export of the same selection would have now. */
    CopyOrder orderOf(Inventory now, Function<String, List<JsonNode>> consumers) {
        return order(
                now.living().stream()
                        .map(Found::info)
                        .filter(info -> omission(info).isEmpty() && selection.has(info.firstName()))
                        .toList(),
                consumers);
    }

    private static boolean servesClients(StreamInfo info) {
        return !info.isStandby() && !info.isSuperseded();
    }

    /** A copy is left out only while another stream serves its clients. */
    private Optional<String> omission(StreamInfo info) {
        String origin = info.mirror().path("name").asText();
        if (info.isStandby() && exportedNames.containsKey(origin)) {
            return Optional.of("It is the failover mirror of " + origin + ".");
        }
        if (info.isSuperseded() && exportedNames.containsKey(info.firstName())) {
            return Optional.of("It has failed over to " + info.successor()
                    + ". Messages that were not copied there are not exported.");
        }
        return Optional.empty();
    }

    private static void requireAnswers(Inventory inventory, Selection selection, List<StreamInfo> chosen) {
        if (!inventory.missingRegions().isEmpty() && selection.isEverything()) {
            throw RegionHealth.away(
                    inventory.missingRegions(), "Try again when it is back, or name the streams to export.");
        }
        List<String> silent = Stream.concat(
                        inventory.missing().stream().filter(selection::has),
                        chosen.stream().filter(info -> !info.hasState()).map(StreamInfo::name))
                .toList();
        if (!silent.isEmpty()) {
            throw ProblemException.of(
                            ErrorCode.UNAVAILABLE,
                            "Stream " + silent.getFirst() + " does not answer. Try again when its nodes are back, or"
                                    + " leave it out with ?except=.")
                    .param("streams", silent);
        }
    }

    private void place(List<StreamInfo> chosen) {
        Map<String, List<JsonNode>> copies = copiesByOrigin(chosen);
        Set<String> names = new HashSet<>();
        Set<String> folders = new HashSet<>();
        order.all().forEach(json -> {
            StreamInfo info = new StreamInfo(json);
            String name = info.firstName();
            if (!names.add(name) || !info.namesakes().isEmpty()) {
                throw ProblemException.of(
                        ErrorCode.STATE_CONFLICT,
                        "Two streams have the name " + name + ". Delete one, or leave both out with ?except=.");
            }
            boolean queue = Set.of("workqueue", "interest")
                    .contains(info.config().path("retention").asText());
            List<JsonNode> waitedFor = queue ? copies.getOrDefault(name, List.of()) : List.of();
            parts.add(new Part(
                    info, new Manifest.Entry(name, folder(name, folders), copies.containsKey(name), waitedFor)));
        });
    }

    /** See {@link Manifest.Entry#copies}. */
    private Map<String, List<JsonNode>> copiesByOrigin(List<StreamInfo> chosen) {
        Map<String, List<JsonNode>> copies = new HashMap<>();
        for (StreamInfo copy : chosen) {
            PortableConfig.localOrigins(copy.config())
                    .collect(Collectors.groupingBy(this::exportedName))
                    .forEach((origin, sources) -> {
                        ObjectNode listed =
                                JsonNodeFactory.instance.objectNode().put("name", copy.firstName());
                        if (sources.size() > 1) {
                            listed.putArray("sources").addAll(sources);
                        }
                        copies.computeIfAbsent(origin, _ -> new ArrayList<>()).add(listed);
                    });
        }
        return copies;
    }

    /** Some file systems ignore case or refuse characters. No stream has a dot in its name. */
    private static String folder(String name, Set<String> taken) {
        String plain = name.replaceAll("[^A-Za-z0-9_-]", "_");
        plain = plain.substring(0, Math.min(plain.length(), MAX_FOLDER_CHARACTERS));
        String folder = taken.contains(plain.toLowerCase(Locale.ROOT)) ? plain + "." + taken.size() : plain;
        taken.add(folder.toLowerCase(Locale.ROOT));
        return folder;
    }

    private String exportedName(ObjectNode origin) {
        String name = origin.path("name").asText();
        return exportedNames.getOrDefault(name, name);
    }

    List<Part> parts() {
        return parts;
    }

    CopyOrder order() {
        return order;
    }

    List<Manifest.Entry> entries() {
        return parts.stream().map(Part::entry).toList();
    }

    List<OmittedStream> leftOut() {
        return leftOut;
    }

    long bytes() {
        return parts.stream().mapToLong(part -> part.stream().bytes()).sum();
    }

    /** The configuration that the file has for a part, given the stream as it is now. */
    ObjectNode config(Part part, Found present) {
        if (present.info().isSuperseded() && !part.stream().isSuperseded()) {
            throw ProblemException.conflict("It has failed over since the export began. Export again.");
        }
        ObjectNode config =
                PortableConfig.of(present.info().config(), part.entry().name());
        PortableConfig.localOrigins(config).forEach(origin -> origin.put("name", exportedName(origin)));
        return MetadataFlag.DELETION_PROTECTION.set(config, present.deletionProtection());
    }
}
