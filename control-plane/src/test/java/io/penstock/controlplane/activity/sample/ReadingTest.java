package io.penstock.controlplane.activity.sample;

import static io.penstock.controlplane.activity.sample.Infos.START;
import static io.penstock.controlplane.activity.sample.Infos.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;

class ReadingTest {
    private static final int PAGE = 256;

    private final AtomicInteger requests = new AtomicInteger();

    /** Streams S0, S1 … whose consumers each have one message waiting since a minute. */
    private JetStreamCalls account(int streams, IntUnaryOperator consumers) {
        return (api, body) -> {
            requests.incrementAndGet();
            if ("STREAM.LIST".equals(api)) {
                return page(
                        "streams",
                        body,
                        streams,
                        i -> Infos.streamInfo("S" + i, "{'state':{'consumer_count':" + consumers.applyAsInt(i) + "}}"));
            }
            if (api.startsWith("CONSUMER.LIST.")) {
                String stream = api.substring("CONSUMER.LIST.".length());
                int count = consumers.applyAsInt(Integer.parseInt(stream.substring(1)));
                return page("consumers", body, count, i -> Infos.consumerInfo(stream, "c" + i, "{'num_pending':1}"));
            }
            return json("{'message':{'time':'2026-11-30T23:59:00Z'}}");
        };
    }

    @Test
    void aMillionConsumersCostBoundedRequestsAndLeaveRoomForOtherStreams() {
        Reading reading =
                new Reading(account(3, i -> i == 0 ? 1_000_000 : 2), SampleBounds.QUICK, InstantSource.fixed(START));

        List<StreamSample> streams = reading.streams(infos(reading.streamInfos()));

        assertThat(streams).extracting(one -> one.consumers().size()).containsExactly(252, 2, 2);
        assertThat(streams).extracting(StreamSample::consumersComplete).containsExactly(false, true, true);
        assertThat(streams.getFirst().consumerCount()).isEqualTo(1_000_000);
        assertThat(streams.getLast().consumers().getFirst().lag()).contains(Duration.ofMinutes(1));
        assertThat(requests.get()).isLessThan(300);
    }

    @Test
    void aListIsCompleteUpToItsBound() {
        InstantSource clock = InstantSource.fixed(START);
        Reading.Rows fits = new Reading(account(256, _ -> 0), SampleBounds.QUICK, clock).streamInfos();
        Reading.Rows cut = new Reading(account(257, _ -> 0), SampleBounds.QUICK, clock).streamInfos();
        Reading.Rows full = new Reading(account(600, _ -> 0), SampleBounds.FULL, clock).streamInfos();

        assertThat(List.of(fits, cut, full)).extracting(Reading.Rows::complete).containsExactly(true, false, true);
        assertThat(List.of(fits, cut, full))
                .extracting(rows -> rows.rows().size())
                .containsExactly(256, 256, 600);
        assertThat(cut.total()).isEqualTo(257);
    }

    @Test
    void sendsNothingOnceItsTimeIsUp() {
        Reading reading =
                new Reading(account(600, _ -> 1), SampleBounds.FULL, () -> START.plusSeconds(20L * requests.get()));

        Reading.Rows listed = reading.streamInfos();

        assertThat(listed.complete()).isFalse();
        assertThat(reading.streams(infos(listed))).hasSize(512).noneMatch(StreamSample::consumersComplete);
        assertThat(requests).hasValue(2);
    }

    @Test
    void aListOfLongConfigurationsEndsAtItsSize() {
        String description = "x".repeat((int) (Reading.MOST_LISTED_CHARACTERS / PAGE));
        JetStreamCalls calls = (_, body) ->
                page("streams", body, 600, i -> Infos.streamInfo("S" + i, "{}").put("description", description));

        Reading.Rows listed = new Reading(calls, SampleBounds.FULL, InstantSource.fixed(START)).streamInfos();

        assertThat(listed.complete()).isFalse();
        assertThat(listed.rows()).hasSize(PAGE);
    }

    @Test
    void aRefusedListOfConsumersIsNotAnEmptyOne() {
        JetStreamCalls streams = account(1, _ -> 3);
        JetStreamCalls refusing = (api, body) -> {
            if (api.startsWith("CONSUMER.")) {
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "no leader");
            }
            return streams.call(api, body);
        };
        Reading reading = new Reading(refusing, SampleBounds.QUICK, InstantSource.fixed(START));

        StreamSample stream = reading.streams(infos(reading.streamInfos())).getFirst();

        assertThat(stream.consumersComplete()).isFalse();
        assertThat(stream.consumerCount()).isEqualTo(3);
    }

    @Test
    void aSlowStatusLeavesTheConsumersRead() {
        JetStreamCalls account = account(2, _ -> 1);
        AtomicInteger seconds = new AtomicInteger();
        JetStreamCalls slow = (api, body) -> {
            seconds.addAndGet("STREAM.STATUS.S0".equals(api) ? 5 : 0);
            return account.call(api, body);
        };
        Reading reading = new Reading(slow, SampleBounds.QUICK, () -> START.plusSeconds(seconds.get()));

        assertThat(reading.streams(infos(reading.streamInfos()))).hasSize(2).allMatch(StreamSample::consumersComplete);
    }

    private static JsonNode page(String field, ObjectNode query, int total, IntFunction<JsonNode> row) {
        ObjectNode page = json("{}").put("total", total);
        int offset = query.path("offset").asInt();
        for (int i = offset; i < Math.min(total, offset + PAGE); i++) {
            page.withArrayProperty(field).add(row.apply(i));
        }
        return page;
    }

    private static List<StreamInfo> infos(Reading.Rows listed) {
        return listed.rows().stream().map(StreamInfo::new).toList();
    }
}
