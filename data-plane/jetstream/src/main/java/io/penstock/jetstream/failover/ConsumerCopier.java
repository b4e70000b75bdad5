package io.penstock.jetstream.failover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.account.AccountQuotas;
import io.penstock.jetstream.account.Resources;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.FailoverRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerCopy;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.ConsumerTable;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Brings a failover mirror's copies of consumers up to date, a page at a time. Owned by the loop. */
final class ConsumerCopier {
    private static final int MAX_SHOWN_FAILURES = 16;

    /** What the last pass without failures saw. Until one of these changes there is nothing to copy. */
    private record Seen(long leader, long revision, long last, long ownRevision) {}

    private final StreamLeader stream;
    private final StreamMachine machine;
    private Seen seen;
    private int copies;
    private Map<String, String> failures = Map.of();

    ConsumerCopier(StreamLeader stream) {
        this.stream = stream;
        this.machine = stream.machine();
    }

    void describe(ObjectNode info) {
        describe(info, copies, failures);
    }

    static void describe(ObjectNode info, long copies, Map<String, String> failures) {
        info.put("consumers", copies);
        failures.entrySet().stream()
                .limit(MAX_SHOWN_FAILURES)
                .forEach(failure -> info.withArrayProperty("failed")
                        .addObject()
                        .put("consumer", failure.getKey())
                        .put("error", failure.getValue()));
    }

    void copy(Round round, OriginState origin, Runnable done) {
        Seen now = seenNow(round, origin);
        if (now.equals(seen) && origin.revision() != OriginState.UNKNOWN) {
            done.run();
            return;
        }
        boolean continues = seen != null && seen.leader == now.leader && seen.ownRevision == now.ownRevision;
        Pass pass = new Pass(round, origin, continues ? seen : new Seen(0, OriginState.UNKNOWN, 0, 0), done);
        seen = null;
        pass.ask("");
    }

    private Seen seenNow(Round round, OriginState origin) {
        return new Seen(
                origin.leader(),
                origin.revision(),
                round.start().lastSequence(),
                machine.consumerTable().revision());
    }

    /** How many consumers the mirror may have, 0 for any number. */
    private int limit() {
        JetStreamLimits limits =
                Resources.limits(stream.account(), machine.config().numReplicas());
        long limit = LongStream.of(machine.config().maxConsumers(), limits == null ? 0 : limits.consumers())
                .filter(most -> most > 0)
                .min()
                .orElse(stream.group().options().defaultMaxConsumers());
        return Math.clamp(limit, 0, Integer.MAX_VALUE);
    }

    private final class Pass {
        private final Round round;
        private final OriginState origin;
        private final Seen before;
        private final Runnable done;
        private final Map<String, String> failed = new TreeMap<>();
        private int listed;
        private int copied;

        Pass(Round round, OriginState origin, Seen before, Runnable done) {
            this.round = round;
            this.origin = origin;
            this.before = before;
            this.done = done;
        }

        void ask(String after) {
            round.ask(
                    FailoverService.consumers(
                            origin.leader(),
                            after,
                            before.revision,
                            before.last,
                            round.start().lastSequence()),
                    page -> take(after, page));
        }

        private void take(String after, ByteReader page) {
            Set<String> names = new HashSet<>();
            List<ConsumerCopy> changed = new ArrayList<>();
            for (String name = page.text(); !name.isEmpty(); name = page.text()) {
                names.add(name);
                if (page.bool()) {
                    changed.add(ConsumerCopy.read(page));
                }
            }
            String end = page.text();
            Countdown all = new Countdown(() -> round.run(() -> next(names, end)));
            deleteOthers(names, after, end, all);
            changed.forEach(copy -> put(copy, all.part()));
            all.start();
        }

        private void next(Set<String> names, String end) {
            listed += names.size();
            copied += (int) names.stream()
                    .filter(name -> ConsumerCopy.waits(machine.config(), machine.consumer(name)))
                    .count();
            if (!end.isEmpty()) {
                ask(end);
                return;
            }
            copies = copied;
            failures = failed;
            seen = failed.isEmpty() && copied == listed ? seenNow(round, origin) : null;
            done.run();
        }

        /** Only the stream that a consumer was copied from can say that it is deleted. */
        private void deleteOthers(Set<String> names, String after, String end, Countdown all) {
            ConsumerTable table = machine.consumerTable();
            for (List<ConsumerState> next = table.after(after, 1);
                    !next.isEmpty();
                    next = table.after(next.getFirst().name(), 1)) {
                ConsumerState own = next.getFirst();
                if (!end.isEmpty() && own.name().compareTo(end) > 0) {
                    return;
                }
                if (own.origin() != null
                        && own.origin().identity().equals(origin.identity())
                        && !names.contains(own.name())) {
                    propose(FailoverRecord.deleteConsumer(stream.id(), own.name()), round.required(all.part()));
                }
            }
        }

        private void put(ConsumerCopy copy, Runnable ended) {
            Consumer<ApiError> outcome = error -> {
                if (error != null && failed.size() < MAX_SHOWN_FAILURES) {
                    failed.put(copy.name(), error.description());
                }
                ended.run();
            };
            ConsumerState own = machine.consumer(copy.name());
            if (own != null && copy.matches(own)) {
                ended.run();
                return;
            }
            ApiError refusal = refusal(own, copy);
            if (refusal != null) {
                outcome.accept(refusal);
                return;
            }
            byte[] record = FailoverRecord.consumer(stream.id(), copy, limit());
            if (own != null || !ConsumerRules.isPooled(copy.config())) {
                propose(record, round.waiter(outcome));
                return;
            }
            Consumer<AccountQuotas.Hold> granted = hold -> {
                if (round.running()) {
                    propose(record, hold.until(round.waiter(outcome)));
                } else {
                    hold.release();
                }
            };
            stream.account().quotas().addConsumer(machine.config(), granted, outcome);
        }

        private ApiError refusal(ConsumerState own, ConsumerCopy copy) {
            if (own != null && own.origin() == null) {
                return JsError.CONSUMER_CREATE.of(ConsumerCopy.NAME_TAKEN);
            }
            if (own == null
                    && ConsumerRules.counts(copy.config())
                    && limit() > 0
                    && machine.consumerTable().limited() >= limit()) {
                return JsError.MAXIMUM_CONSUMERS_LIMIT.of();
            }
            long growth = copy.memoryBytes() - (own == null ? 0 : own.memoryBytes());
            return growth > 0 ? stream.account().stateRefusal(machine, growth) : null;
        }

        private void propose(byte[] record, Waiter waiter) {
            stream.group().propose(machine.account(), record, waiter);
        }
    }
}
