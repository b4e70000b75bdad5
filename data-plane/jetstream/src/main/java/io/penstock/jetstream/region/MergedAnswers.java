package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Trash;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.api.request.VisibleStreams;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Answers account info and the lists of streams for all regions of an account. Owned by the control loop. */
final class MergedAnswers {
    /** A region's list waits 2 s for its streams' leaders. */
    private static final long PART_NANOS = 3_000_000_000L;

    private static final List<String> SUMMED =
            List.of("memory", "storage", "reserved_memory", "reserved_storage", "streams", "consumers");

    private final OwnStreams own;
    private final OtherRegions others;
    private final RegionCalls calls;

    MergedAnswers(OwnStreams own, OtherRegions others, RegionCalls calls) {
        this.own = own;
        this.others = others;
        this.calls = calls;
    }

    /** Reads the other regions. If they all answer and have no streams of the account, this region's answer is the whole. */
    private void withRegions(PendingCall pending, Consumer<Set<String>> withMissing) {
        HostedAccount account = pending.account();
        others.sync(account, pending.then(() -> {
            Set<String> missing = new TreeSet<>(others.of(account));
            missing.removeIf(others::inSync);
            if (missing.isEmpty()
                    && account.context().remote().byName().isEmpty()
                    && account.context().remote().formerNames().isEmpty()) {
                pending.answerHere();
            } else {
                withMissing.accept(missing);
            }
        }));
    }

    /** Asks each region with its own body. Those that give no answer are added to {@code missing}. */
    private void gather(
            PendingCall pending,
            Map<String, byte[]> bodies,
            Set<String> missing,
            Consumer<Map<String, ObjectNode>> done) {
        Map<String, ObjectNode> parts = new TreeMap<>();
        Countdown all = new Countdown(pending.then(() -> done.accept(parts)));
        ApiCall call = pending.call();
        bodies.forEach((region, body) -> {
            if (!missing.contains(region)) {
                Runnable answered = all.part();
                RegionCalls.Request request = new RegionCalls.Request(call.subject(), null, call.headers(), body, null);
                calls.ask(pending.account(), region, request, PART_NANOS, part -> {
                    if (part == null) {
                        missing.add(region);
                    } else {
                        parts.put(region, part);
                    }
                    answered.run();
                });
            }
        });
        all.start();
    }

    private static void answer(PendingCall pending, ObjectNode fields, Set<String> missing) {
        missing.forEach(region -> fields.withArrayProperty("missing_regions").add(region));
        pending.answer(fields);
    }

    private static String region(PendingCall pending) {
        return pending.account().host().options().region();
    }

    // --- account info ---------------------------------------------------------------------------------------------

    void accountInfo(PendingCall pending) {
        withRegions(pending, missing -> {
            Map<String, byte[]> bodies = new TreeMap<>(Map.of(region(pending), Headers.NONE));
            others.names().stream()
                    .filter(pending.account().context().remote()::hasStreamsIn)
                    .forEach(region -> bodies.put(region, Headers.NONE));
            gather(pending, bodies, missing, parts -> {
                ObjectNode sum = parts.remove(region(pending));
                if (sum == null) {
                    throw JsError.CLUSTER_NOT_AVAIL.raise();
                }
                for (ObjectNode part : parts.values()) {
                    add(sum, part, SUMMED);
                    if (part.has(Views.ARCHIVED_BYTES)) {
                        add(sum, part, List.of(Views.ARCHIVED_BYTES));
                    }
                    add(sum.path("api"), part.path("api"), List.of("total", "errors"));
                    sum.path("tiers")
                            .properties()
                            .forEach(tier ->
                                    add(tier.getValue(), part.path("tiers").path(tier.getKey()), SUMMED));
                }
                answer(pending, sum, missing);
            });
        });
    }

    private static void add(JsonNode sum, JsonNode part, List<String> fields) {
        if (sum instanceof ObjectNode object) {
            fields.forEach(field -> object.put(
                    field, sum.path(field).asLong() + part.path(field).asLong()));
        }
    }

    // --- streams --------------------------------------------------------------------------------------------------

    /** @param infos whether it is {@code STREAM.LIST} and not {@code STREAM.NAMES} */
    void streams(PendingCall pending, Requests.StreamsPaged request, boolean infos) {
        withRegions(pending, missing -> {
            HostedAccount account = pending.account();
            MergedStreams all = new MergedStreams(
                    region(pending),
                    own.of(account.name()),
                    account.context().remote(),
                    request.subject(),
                    Trash.isHiddenFrom(pending.call()));
            Runnable show = pending.then(() -> {
                if (infos) {
                    list(pending, request, all.sorted(), missing);
                } else {
                    names(pending, request, all.sorted(), missing);
                }
            });
            BooleanSupplier step = () -> all.step(show);
            if (step.getAsBoolean()) {
                account.context().inSlices(step);
            }
        });
    }

    private static <T> List<T> page(List<T> all, int offset, int limit, ObjectNode fields) {
        int from = Pages.from(offset, all.size());
        fields.setAll(Pages.page(all.size(), from, limit));
        return all.subList(from, Math.min(all.size(), from + limit));
    }

    private static void names(
            PendingCall pending, Requests.StreamsPaged request, List<MergedStreams.Entry> all, Set<String> missing) {
        Map<String, Boolean> away = new LinkedHashMap<>();
        // A client goes on to use the name that it finds for a subject, and its permissions may know only the first.
        boolean lookup = request.subject() != null
                && !request.subject().isEmpty()
                && !pending.call().trusted();
        Predicate<String> visible = VisibleStreams.to(pending.call());
        all.stream()
                .filter(entry -> visible.test(entry.name()) || visible.test(entry.firstName()))
                .forEach(entry -> away.merge(
                        lookup ? entry.firstName() : entry.name(),
                        missing.contains(entry.region()),
                        Boolean::logicalAnd));
        ObjectNode fields = JetStreamJson.object();
        List<String> page = page(List.copyOf(away.keySet()), request.offset(), Views.NAMES_PAGE, fields);
        page.forEach(fields.putArray("streams")::add);
        page.stream()
                .filter(away::get)
                .forEach(name -> fields.withArrayProperty("missing").add(name));
        answer(pending, fields, missing);
    }

    /** A region's own list also has its deleted streams, so its page may end before the client's. */
    private static int listLimit(List<MergedStreams.Entry> all, int offset) {
        Map<String, Integer> firsts = new HashMap<>();
        int from = Pages.from(offset, all.size());
        for (int i = 0; i < Views.LIST_PAGE && from + i < all.size(); i++) {
            MergedStreams.Entry entry = all.get(from + i);
            if (entry.offset() - firsts.computeIfAbsent(entry.region(), _ -> entry.offset()) >= Views.LIST_PAGE) {
                return i;
            }
        }
        return Views.LIST_PAGE;
    }

    /** A region ends its page early when the configurations are large. */
    private static boolean endsBefore(JsonNode part, MergedStreams.Entry entry) {
        int limit = part == null ? Views.LIST_PAGE : part.path("limit").asInt(Views.LIST_PAGE);
        return limit < Views.LIST_PAGE && entry.offset() >= part.path("offset").asInt() + limit;
    }

    /** A region's share of a page is a run of its own list, so one page from there has it. */
    private void list(
            PendingCall pending, Requests.StreamsPaged request, List<MergedStreams.Entry> all, Set<String> missing) {
        ObjectNode fields = JetStreamJson.object();
        List<MergedStreams.Entry> page = page(all, request.offset(), listLimit(all, request.offset()), fields);
        Map<String, byte[]> bodies = new TreeMap<>();
        page.forEach(entry -> bodies.computeIfAbsent(
                entry.region(),
                _ -> JetStreamJson.write(JetStreamJson.object()
                        .put("offset", entry.offset())
                        .put("subject", Objects.requireNonNullElse(request.subject(), "")))));
        gather(pending, bodies, missing, parts -> {
            Map<List<String>, JsonNode> infos = new HashMap<>();
            parts.forEach((region, part) -> part.path("streams")
                    .forEach(info ->
                            infos.put(List.of(region, info.at("/config/name").asText()), info)));
            ArrayNode streams = fields.putArray("streams");
            for (int i = 0; i < page.size(); i++) {
                MergedStreams.Entry entry = page.get(i);
                if (i > 0 && endsBefore(parts.get(entry.region()), entry)) {
                    fields.put("limit", i);
                    break;
                }
                JsonNode info = infos.get(List.of(entry.region(), entry.name()));
                if (info == null) {
                    fields.withArrayProperty("missing").add(entry.name());
                } else {
                    streams.add(info);
                }
            }
            answer(pending, fields, missing);
        });
    }
}
