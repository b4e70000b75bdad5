package io.penstock.movein.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.protocol.Subjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The streams to move, in order. Those whose writes an earlier run has stopped come first.
 *
 * @param obstacles each of them keeps the command from changing anything
 */
public record Plan(List<StreamMove> moves, List<String> obstacles, List<String> notes) {
    /**
     * @param only empty for all streams
     * @param replicas 0 for as many as at the origin
     */
    public record Choice(Set<String> only, Set<String> skipped, int replicas, boolean ignoreLimits) {
        boolean includes(String stream) {
            return (only.isEmpty() || only.contains(stream)) && !skipped.contains(stream);
        }
    }

    public static Plan of(Side origin, Side target, Choice choice) {
        Map<String, JsonNode> there =
                target.streams().stream().collect(Collectors.toMap(StreamConfigs::name, info -> info, (a, _) -> a));
        List<StreamMove> all = origin.streams().stream()
                .map(info -> new StreamMove(
                        info,
                        there.getOrDefault(StreamConfigs.name(info), MissingNode.getInstance()),
                        consumersOf(origin, StreamConfigs.name(info)).stream()
                                .filter(one -> ConsumerMove.moves(one, StreamConfigs.isQueue(info)))
                                .toList(),
                        choice.replicas > 0 ? choice.replicas : StreamConfigs.replicas(info)))
                .sorted(Comparator.comparing((StreamMove move) -> !Marks.isStopped(move.origin()))
                        .thenComparing(StreamMove::name))
                .toList();
        Plan plan = new Plan(
                all.stream()
                        .filter(move -> choice.includes(move.name()) && !staysForMqtt(move))
                        .toList(),
                new ArrayList<>(),
                new ArrayList<>());
        plan.checkServers(origin, target);
        Set<String> unknown = new TreeSet<>(choice.only);
        unknown.addAll(choice.skipped);
        all.forEach(move -> unknown.remove(move.name()));
        unknown.removeIf(name -> !choice.only.contains(name)
                && there.containsKey(name)
                && all.stream().anyMatch(move -> StreamConfigs.copies(there.get(name), move.name(), true)));
        unknown.forEach(name -> plan.obstacles.add("The origin has no stream " + name
                + ". Names are case-sensitive, and buckets are named KV_<bucket> and OBJ_<bucket>."));
        all.forEach(move -> plan.checkSubjects(move, choice.includes(move.name()), target));
        plan.checkMqtt(all, choice);
        plan.checkRepublishes(all, target);
        for (StreamMove move : plan.moves) {
            plan.checkStage(move);
            if (move.awaitsCutOver()) {
                plan.checkSettings(move, origin, target);
                plan.checkConsumers(move, origin);
                plan.checkCopies(move, origin, target, choice);
            }
        }
        List<String> shortages = AccountRoom.shortages(plan.moves, target, 1);
        (choice.ignoreLimits ? plan.notes : plan.obstacles).addAll(shortages);
        if (target.clustered() && shortages.isEmpty()) {
            AccountRoom.shortages(plan.moves, target, 3)
                    .forEach(text -> plan.notes.add("If the account has a minimum of three replicas: " + text));
        }
        return plan;
    }

    private static List<JsonNode> consumersOf(Side origin, String stream) {
        return origin.consumers().getOrDefault(stream, List.of());
    }

    /** nats-server keeps the state of its MQTT clients in these streams. */
    private static boolean staysForMqtt(StreamMove move) {
        return move.name().startsWith("$MQTT_") && !Marks.isStopped(move.origin());
    }

    private void checkMqtt(List<StreamMove> all, Choice choice) {
        List<String> names =
                all.stream().filter(Plan::staysForMqtt).map(StreamMove::name).toList();
        if (!names.isEmpty()) {
            (names.stream().anyMatch(choice.only::contains) ? obstacles : notes)
                    .add(String.join(", ", names)
                            + ": not moved. MQTT clients start with new sessions and without retained messages.");
        }
    }

    private void checkRepublishes(List<StreamMove> all, Side target) {
        List<String> order = Republishes.groups(moves).stream()
                .flatMap(List::stream)
                .filter(StreamMove::awaitsCutOver)
                .map(StreamMove::name)
                .toList();
        List<StreamMove> unmoved =
                all.stream().filter(StreamMove::awaitsCutOver).toList();
        List<JsonNode> feeders = new ArrayList<>(target.streams());
        unmoved.forEach(move -> feeders.add(move.origin()));
        feeders.removeIf(stream -> StreamConfigs.republishedTo(stream).isEmpty());
        for (JsonNode feeder : feeders) {
            for (StreamMove fed : unmoved) {
                if (Republishes.feeds(feeder, fed.origin())) {
                    checkRepublish(StreamConfigs.name(feeder), fed, order);
                }
            }
        }
    }

    private void checkRepublish(String feeder, StreamMove fed, List<String> order) {
        String fact = fed.name() + ": it stores what " + feeder + " republishes";
        int first = order.indexOf(feeder);
        int second = order.indexOf(fed.name());
        if (first >= 0 && second > first) {
            notes.add(fact + ", so the two share one write pause.");
        } else if (second >= 0) {
            (fed.isWithoutWrites() ? notes : obstacles)
                    .add(fact + ", and loses those messages in its write pause. "
                            + (first < 0 ? "Move both in one run, or stop" : "The republishes form a loop. Stop")
                            + " the publishers of " + feeder + " and remove its republish for the move.");
        } else if (first >= 0) {
            notes.add(fact + ". If it is to move too, move both in one run.");
        }
    }

    private void checkServers(Side origin, Side target) {
        if (!origin.isAtLeast(10)) {
            obstacles.add("The origin is nats-server " + origin.version() + ". Upgrade it to 2.10 or later.");
        }
        if (origin.maxPayload() > target.maxPayload()) {
            notes.add(("The origin takes messages of %s, the target of %s. A larger message cannot cross the link,"
                            + " and its stream cannot be mirrored.")
                    .formatted(Amounts.bytes(origin.maxPayload()), Amounts.bytes(target.maxPayload())));
        }
    }

    /** Also for streams that stay: the link carries their subjects too. */
    private void checkSubjects(StreamMove move, boolean chosen, Side target) {
        if (move.stage() == StreamMove.Stage.MOVED) {
            return;
        }
        for (JsonNode other : target.streams()) {
            if (StreamConfigs.name(other).equals(move.name()) && chosen) {
                continue;
            }
            for (String subject : StreamConfigs.subjects(move.origin())) {
                boolean crosses = chosen || !subject.startsWith("$KV.");
                StreamConfigs.listenedTo(other).stream()
                        .filter(taken -> crosses && !Marks.isCopyOf(other, move.origin()))
                        .filter(taken -> Subjects.overlap(subject, taken))
                        .forEach(taken -> obstacles.add(
                                "%s: its subject %s overlaps %s of the target's stream %s. Both would store the messages."
                                        .formatted(move.name(), subject, taken, StreamConfigs.name(other))));
            }
        }
    }

    private void checkStage(StreamMove move) {
        if (move.stage() == StreamMove.Stage.CLASH) {
            obstacles.add(move.name()
                    + (Marks.isCopyOf(move.target(), move.origin())
                            ? ": it was cut over, but has its subjects at the origin again, so both sides store messages."
                                    + " An application may have declared it there. Compare the two and delete one."
                            : ": the target has another stream of this name. Delete that one, or use --skip."));
        } else if (move.stage() == StreamMove.Stage.MOVED && move.target().isMissingNode()) {
            notes.add(move.name() + ": it was moved earlier, but this target does not have it.");
        } else if (move.isWithoutWrites()) {
            notes.add("%s: it has taken no writes since %s, when an earlier run stopped them."
                    .formatted(move.name(), Marks.stoppedAt(move.origin())));
        }
    }

    private void checkSettings(StreamMove move, Side origin, Side target) {
        JsonNode config = move.origin().path("config");
        String name = move.name();
        if (config.hasNonNull("mirror") || !config.path("sources").isEmpty()) {
            obstacles.add(name + ": it copies other streams, and its position in them cannot be moved. Use --skip, and"
                    + " create it at the target when its origins are there.");
        }
        if (move.replicas() > 1 && !target.clustered()) {
            obstacles.add(name + ": the target is a single node. Use --replicas 1.");
        }
        if (move.method() == StreamMove.Method.BACKUP
                && config.path("storage").asText().equals("memory")
                && !origin.isAtLeast(15)) {
            obstacles.add(name + ": it has to move by backup, and nats-server before 2.15 cannot back up a"
                    + " memory stream. Upgrade the origin, or let the workers empty it and use --skip.");
        }
        if (config.hasNonNull("placement") && !config.path("placement").isEmpty()) {
            notes.add(name + ": its placement names servers of the origin and is left out.");
        }
        if (config.path("no_ack").asBoolean()) {
            notes.add(name + ": it has no_ack, so publishers do not notice what is lost during the write pause.");
        }
        if (move.isBucket()) {
            notes.add(name + ": its clients have to connect to the target at the cut-over. At the origin they would"
                    + " read old values.");
        }
    }

    /** The streams that copy this one from the origin. The origin does not list the consumers of all of them. */
    private void checkCopies(StreamMove move, Side origin, Side target, Choice choice) {
        Stream.concat(
                        origin.streams().stream().filter(other -> StreamConfigs.copies(other, move.name(), false)),
                        target.streams().stream()
                                .filter(other -> StreamConfigs.copies(other, move.name(), true))
                                .filter(other -> !Marks.isCopyOf(other, move.origin())))
                .map(StreamConfigs::name)
                .forEach(copy -> {
                    String fact = "%s: %s copies it from the origin, and gets no new messages after the cut-over."
                            .formatted(move.name(), copy);
                    if (choice.skipped.contains(copy) || move.isWithoutWrites()) {
                        notes.add(fact);
                    } else {
                        obstacles.add(fact + " Remove that mirror or source, or give it up with --skip " + copy
                                + ". Create it again at the target after the move.");
                    }
                });
    }

    private void checkConsumers(StreamMove move, Side origin) {
        for (JsonNode consumer : consumersOf(origin, move.name())) {
            String name = move.name() + " > " + consumer.path("name").asText();
            if (ConsumerMove.feedsCopy(consumer)) {
                notes.add(name + ": it feeds a mirror or source, and stays at the origin.");
            } else if (ConsumerMove.moves(consumer, move.isQueue()) && !ConsumerMove.moves(consumer, false)) {
                notes.add(name + ": it has no durable name. The target deletes it unless its workers connect within"
                        + " its inactive_threshold.");
            } else if (ConsumerMove.moves(consumer, move.isQueue())
                    && move.method() == StreamMove.Method.MIRROR
                    && (!ConsumerMove.keepsPolicy(consumer) || ConsumerMove.startsEarly(consumer))) {
                notes.add(
                        "%s: its deliver policy %s is replaced by a start position. Applications must not declare it anew."
                                .formatted(
                                        name,
                                        consumer.at("/config/deliver_policy").asText()));
            }
        }
        if (!move.consumers().isEmpty() && !origin.canPauseConsumers()) {
            notes.add(move.name() + ": nats-server before 2.11 cannot pause consumers. Stop its workers first, or what"
                    + " they handle after the cut-over is delivered at the target too.");
        }
    }
}
