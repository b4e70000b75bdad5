package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.BrokerTimes;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/** One reading of an account. Only the first page of streams must succeed; what fails later is marked as unknown. */
final class Reading {
    /** A consumer with more filters has no lag in time, since each filter costs a request. */
    private static final int MOST_FILTERS = 16;

    /** Requests are sent in batches of this size, so that each batch ends well within {@link Parallel}'s limit. */
    private static final int BATCH = 64;

    /** Lists end when their text has reached this size, since configurations can be long. */
    static final long MOST_LISTED_CHARACTERS = 32L << 20;

    private static final JsonNode UNKNOWN = MissingNode.getInstance();

    /** The rows that were read of a list that has {@code total}. */
    record Rows(List<JsonNode> rows, long total, boolean complete) {
        static final Rows NONE = new Rows(List.of(), 0, true);
        static final Rows FAILED = new Rows(List.of(), 0, false);
    }

    private final JetStreamCalls calls;
    private final SampleBounds bounds;
    private final InstantSource clock;
    private final Instant deadline;
    private final AtomicLong listedCharacters = new AtomicLong();

    /** Consumers of a stream often wait at the same message. */
    private final Map<String, Optional<Instant>> messageTimes = new ConcurrentHashMap<>();

    Reading(JetStreamCalls calls, SampleBounds bounds, InstantSource clock) {
        this.calls = calls;
        this.bounds = bounds;
        this.clock = clock;
        this.deadline = clock.instant().plus(bounds.time());
    }

    Rows streamInfos() {
        return pages("STREAM.LIST", "streams", calls.call("STREAM.LIST", offset(0)), bounds.streams());
    }

    /** Adds statuses and consumers to the infos of streams. */
    List<StreamSample> streams(List<StreamInfo> infos) {
        List<StreamInfo> led = infos.stream().filter(StreamInfo::hasState).toList();
        List<StreamSample> samples = withConsumers(infos);
        Map<String, JsonNode> statuses = streamStatuses(led);
        return samples.stream()
                .map(one -> new StreamSample(
                        one.info(),
                        statuses.getOrDefault(one.info().name(), UNKNOWN),
                        one.consumers(),
                        one.consumersComplete()))
                .toList();
    }

    private List<StreamSample> withConsumers(List<StreamInfo> infos) {
        Map<String, Rows> listed =
                consumerInfos(infos.stream().filter(StreamInfo::hasState).toList());
        Map<String, List<ConsumerSample>> consumers =
                consumers(listed.values().stream()
                                .flatMap(list -> list.rows().stream())
                                .map(ConsumerInfo::new)
                                .toList())
                        .stream()
                        .sorted(Comparator.comparing(ConsumerSample::name))
                        .collect(Collectors.groupingBy(ConsumerSample::stream));

        return infos.stream()
                .sorted(Comparator.comparing(StreamInfo::name))
                .map(info -> new StreamSample(
                        info,
                        UNKNOWN,
                        consumers.getOrDefault(info.name(), List.of()),
                        listed.getOrDefault(info.name(), Rows.FAILED).complete()))
                .toList();
    }

    /** Adds status and lag to the infos of consumers; when the bound is hit, to those that are furthest behind. */
    List<ConsumerSample> consumers(List<ConsumerInfo> infos) {
        List<ConsumerSample> all = infos.stream()
                .map(info -> new ConsumerSample(info, UNKNOWN, Optional.empty()))
                .sorted(Comparator.comparingLong(ConsumerSample::lagMessages).reversed())
                .toList();
        int asked = Math.min(all.size(), bounds.statuses());
        List<ConsumerSample> out = inParallel(all.subList(0, asked), this::withStatus);
        for (ConsumerSample rest : all.subList(asked, all.size())) {
            out.add(rest.lagMessages() == 0 ? new ConsumerSample(rest.info(), UNKNOWN, lag(rest, UNKNOWN)) : rest);
        }
        return out;
    }

    /** Streams with few consumers come first, so that one with very many does not use up the bound. */
    private Map<String, Rows> consumerInfos(List<StreamInfo> streams) {
        record Share(String stream, int most) {}
        Map<String, Rows> found = new HashMap<>();
        List<Share> shares = new ArrayList<>();
        long left = bounds.consumers();
        for (StreamInfo stream : streams.stream()
                .sorted(Comparator.comparingLong(StreamInfo::consumerCount))
                .toList()) {
            long count = stream.consumerCount();
            if (count == 0) {
                found.put(stream.name(), Rows.NONE);
            } else if (left > 0) {
                // The margin is for consumers that were made since the stream was listed.
                shares.add(new Share(stream.name(), (int) Math.min(left, count + BATCH)));
                left -= count;
            }
        }
        List<Rows> lists = inParallel(shares, share -> {
            String api = "CONSUMER.LIST." + share.stream();
            return pages(api, "consumers", page(api, 0), share.most());
        });
        for (int i = 0; i < shares.size(); i++) {
            found.put(shares.get(i).stream(), lists.get(i));
        }
        return found;
    }

    /** When the bound is hit, mirrors and streams with sources come first, then those written last. */
    private Map<String, JsonNode> streamStatuses(List<StreamInfo> streams) {
        List<String> names = streams.stream()
                .sorted(Comparator.comparing(Reading::hasOrigin)
                        .thenComparing(info -> info.lastTime().asText())
                        .reversed())
                .limit(bounds.statuses())
                .map(StreamInfo::name)
                .toList();
        List<JsonNode> statuses = inParallel(names, name -> ask("STREAM.STATUS." + name, null));
        Map<String, JsonNode> found = new HashMap<>();
        for (int i = 0; i < names.size(); i++) {
            found.put(names.get(i), statuses.get(i));
        }
        return found;
    }

    private ConsumerSample withStatus(ConsumerSample consumer) {
        JsonNode status = ask("CONSUMER.STATUS." + consumer.stream() + "." + consumer.name(), body().put("limit", 1));
        return new ConsumerSample(consumer.info(), status, lag(consumer, status));
    }

    private Optional<Duration> lag(ConsumerSample consumer, JsonNode status) {
        if (consumer.lagMessages() == 0) {
            return Optional.of(Duration.ZERO);
        }
        Instant now = BrokerTimes.of(consumer.info().json().path("ts")).orElseGet(clock::instant);
        JsonNode pending = status.path("pending").path(0);
        Optional<Instant> oldest;
        if (pending.isObject()) {
            // A message that was redriven may have left its stream.
            oldest = messageTime(
                            consumer.stream(),
                            body().put("seq", pending.path("stream_seq").asLong()))
                    .or(() -> BrokerTimes.of(pending.path("delivered_at")));
        } else if (status.isMissingNode()) {
            return Optional.empty();
        } else if (consumer.info().numPending() == 0) {
            // The pending messages were acknowledged between the two requests.
            return Optional.of(Duration.ZERO);
        } else {
            oldest = firstUndelivered(consumer);
        }
        return oldest.map(time -> time.isAfter(now) ? Duration.ZERO : Duration.between(time, now));
    }

    private Optional<Instant> firstUndelivered(ConsumerSample consumer) {
        List<String> filters = consumer.info().subjects();
        if (filters.size() > MOST_FILTERS) {
            return Optional.empty();
        }
        long from = consumer.info().deliveredStreamSeq() + 1;
        return filters.stream()
                .flatMap(filter ->
                        messageTime(consumer.stream(), body().put("seq", from).put("next_by_subj", filter)).stream())
                .min(Comparator.naturalOrder());
    }

    private Optional<Instant> messageTime(String stream, ObjectNode query) {
        String key = stream + " " + query;
        Optional<Instant> time = messageTimes.get(key);
        if (time == null) {
            time = BrokerTimes.of(ask("STREAM.MSG.GET." + stream, query).at("/message/time"));
            messageTimes.put(key, time);
        }
        return time;
    }

    private Rows pages(String api, String field, JsonNode first, int most) {
        List<JsonNode> rows = new ArrayList<>();
        long total = first.path("total").asLong();
        boolean whole = true;
        int offset = 0;
        for (JsonNode page = first; !page.isMissingNode(); page = page(api, offset)) {
            listedCharacters.addAndGet(characters(page));
            page.path(field).forEach(rows::add);
            whole &= page.path("missing").isEmpty()
                    && page.path("missing_regions").isEmpty();
            total = page.path("total").asLong();
            int places = page.path(field).size() + page.path("missing").size();
            offset += places;
            if (places == 0 || offset >= total || rows.size() >= most) {
                boolean complete = whole && offset >= total && rows.size() <= most;
                return new Rows(distinct(rows, most), total, complete);
            }
        }
        return new Rows(distinct(rows, most), total, false);
    }

    private JsonNode page(String api, int offset) {
        return listedCharacters.get() < MOST_LISTED_CHARACTERS ? ask(api, offset(offset)) : UNKNOWN;
    }

    private static long characters(JsonNode node) {
        long sum = node.isTextual() ? node.textValue().length() : 1;
        for (Map.Entry<String, JsonNode> field : node.properties()) {
            sum += field.getKey().length();
        }
        for (JsonNode child : node) {
            sum += characters(child);
        }
        return sum;
    }

    /** A row comes twice when another is added before it between two pages, or when two regions have its name. */
    private static List<JsonNode> distinct(List<JsonNode> rows, int most) {
        Map<String, JsonNode> byName = new HashMap<>();
        rows.stream().limit(most).forEach(row -> byName.put(row.path("name").asText(new StreamInfo(row).name()), row));
        return List.copyOf(byName.values());
    }

    /** A missing node when the broker refuses or the time is up. */
    JsonNode ask(String api, ObjectNode body) {
        if (clock.instant().isAfter(deadline)) {
            return UNKNOWN;
        }
        try {
            return calls.call(api, body);
        } catch (ProblemException unanswered) {
            return UNKNOWN;
        }
    }

    private static <T, R> List<R> inParallel(List<T> inputs, Function<T, R> work) {
        List<R> results = new ArrayList<>();
        if (inputs.size() == 1) {
            results.add(work.apply(inputs.getFirst()));
            return results;
        }
        for (int from = 0; from < inputs.size(); from += BATCH) {
            results.addAll(Parallel.all(inputs.subList(from, Math.min(inputs.size(), from + BATCH)), work));
        }
        return results;
    }

    private static boolean hasOrigin(StreamInfo stream) {
        return stream.isMirror() || !stream.sources().isEmpty();
    }

    private static ObjectNode offset(int offset) {
        return body().put("offset", offset);
    }

    private static ObjectNode body() {
        return JsonNodeFactory.instance.objectNode();
    }
}
