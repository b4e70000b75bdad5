package io.penstock.chaos.operator;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.JetStreamApiException;
import io.penstock.chaos.operator.Member.Setting;
import io.penstock.chaos.operator.Streams.Spec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The procedures of {@code docs/operations/disks.md}. Change the two together. */
record Runbook(Cluster cluster, Streams streams, Admin admin) {
    /** A node logs this for a stream whose only replica it lacks. */
    static final String MISSING_STREAM = "has its only replica on this node and stays offline";

    /** A node logs this when it refuses the archive because its store is an older copy. */
    static final String NEWER_COPY = "was written by a newer copy of this store";

    private static final Pattern STORE_ID = Pattern.compile("adopt_store: \"([^\"]+)\"");
    private static final Pattern ARCHIVE_ID = Pattern.compile("adopt: \"([0-9a-f]{8})\"");
    private static final int NOT_A_MEMBER = 10044;

    /** Starts a node with the id that its refusal named. */
    void adoptStore(Member member, String refusal) {
        member.set(Setting.ADOPT_STORE, find(STORE_ID, refusal));
        member.start();
        cluster.awaitJoined(member);
        member.set(Setting.ADOPT_STORE, "");
        cluster.say(member.host() + " has adopted its store as " + member.name());
    }

    /** Reloads a node with the id that its refusal of the archive named. */
    void adoptArchive(Member member, String refusal) {
        String archive = member.get(Setting.ARCHIVE);
        member.set(Setting.ARCHIVE, "%s, adopt: \"%s\"".formatted(archive, find(ARCHIVE_ID, refusal)));
        member.reload();
        cluster.awaitLog(member, "adopted the archive at");
        member.set(Setting.ARCHIVE, archive);
    }

    private static String find(Pattern pattern, String refusal) {
        Matcher matcher = pattern.matcher(refusal);
        Unproven.unless(matcher.find(), "the refusal names no id to adopt: " + refusal);
        return matcher.group(1);
    }

    private List<JsonNode> list() throws IOException, InterruptedException {
        return admin.json(cluster.any(), "store", "list", "--json")
                .at("/clusters/0/items")
                .valueStream()
                .toList();
    }

    /** Waits until a node reports these streams as kept items of one kind, and returns the items. */
    List<JsonNode> awaitItems(Member member, String kind, List<Spec> expected)
            throws IOException, InterruptedException {
        // The command fails while a node is too busy starting to answer.
        cluster.members().forEach(cluster::awaitJoined);
        List<String> names = expected.stream().map(Spec::name).toList();
        List<JsonNode> urgent = List.of();
        List<JsonNode> items = List.of();
        while (items.size() < names.size()) {
            int awaited = urgent.size() + names.size() - items.size();
            cluster.await(
                    member,
                    "reports %s as %s, beside %s".formatted(names, kind, urgent),
                    _ -> member.metric("penstock_store_kept_items_urgent") >= awaited);
            urgent = list().stream()
                    .filter(item -> item.path("node").asText().equals(member.name())
                            && item.path("urgent").asBoolean())
                    .toList();
            Unproven.unless(urgent.size() >= awaited, "store list has fewer items than the metric: " + urgent);
            items = urgent.stream()
                    .filter(item -> item.path("kind").asText().equals(kind)
                            && names.contains(item.path("stream").asText()))
                    .toList();
        }
        Unproven.unless(!member.health("").equals("ok"), member.host() + " is healthy although it has urgent items");
        cluster.say("store list shows %d items of kind %s on %s".formatted(items.size(), kind, member.name()));
        return items;
    }

    /** Gives up the streams with one replica of a node that runs with an empty store. */
    void discardMissing(Member member) throws IOException, InterruptedException {
        for (JsonNode item : awaitItems(member, "missing_stream", streams.onlyOn(member))) {
            streams.reported(item.path("stream").asText(), 0);
            discard(item);
        }
    }

    /** Restores every copy that differed from its leader under a new name, reads it, and deletes it. */
    void restoreCopies(List<Member> members, List<Spec> expected)
            throws IOException, InterruptedException, JetStreamApiException {
        for (Member member : members) {
            awaitItems(member, "diverged_copy", expected);
        }
        int number = 0;
        for (JsonNode item : list()) {
            if (item.path("kind").asText().equals("diverged_copy")) {
                String name = "KEPT_" + ++number;
                admin.run(
                        cluster.any(),
                        "store",
                        "restore",
                        item.path("node").asText(),
                        item.path("id").asText(),
                        "--as",
                        name);
                streams.takeCopy(item.path("stream").asText(), name);
            }
        }
    }

    /** Discards the items that are not urgent. They must hold nothing that the streams lack. */
    void discardLeftovers() throws IOException, InterruptedException {
        for (JsonNode item : list()) {
            Unproven.unless(!item.path("urgent").asBoolean(), "a healthy node has the urgent item " + item);
            discard(item);
        }
    }

    private void discard(JsonNode item) throws IOException, InterruptedException {
        admin.run(
                cluster.any(),
                "store",
                "discard",
                item.path("node").asText(),
                item.path("id").asText(),
                "--yes");
    }

    /** Shows what a recovery loses, and carries it out. {@code lost} is empty if those nodes run with empty stores. */
    void recover(Member survivor, List<Member> lost) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("cluster", "recover", "--json"));
        if (!lost.isEmpty()) {
            command.addAll(List.of("--lost", lost.stream().map(Member::name).collect(Collectors.joining(","))));
        }
        JsonNode preview = admin.json(survivor, command.toArray(String[]::new));
        Unproven.unless(
                !preview.path("applied").asBoolean()
                        && preview.path("groups")
                                .valueStream()
                                .anyMatch(group -> group.path("group").asText().equals("_meta_")
                                        && group.path("survivor").asText().equals(survivor.name())),
                "the preview does not continue the metadata from %s: %s".formatted(survivor.name(), preview));
        for (JsonNode group : preview.path("groups")) {
            for (JsonNode stream : group.path("streams")) {
                streams.reported(
                        stream.path("stream").asText(), stream.path("last_seq").asLong());
            }
        }
        preview.path("lost_streams")
                .forEach(stream -> streams.reported(stream.path("stream").asText(), 0));
        command.add("--yes");
        admin.run(survivor, command.toArray(String[]::new));
        cluster.say("the cluster is recovered from " + survivor.name());
    }

    /** Removes a node from the cluster, and gives up the streams that only it has. */
    void remove(Member machine) {
        remove(machine, "{\"peer\":\"" + machine.name() + "\",\"abandon_streams\":true}");
    }

    /** The request is repeated, since the metadata may be without a leader. */
    private void remove(Member machine, String request) {
        cluster.await(machine.name() + " is removed", () -> {
            JsonNode answer = cluster.any().ask("sys", "SERVER.REMOVE", request);
            return answer.path("success").asBoolean()
                    || answer.at("/error/err_code").asInt() == NOT_A_MEMBER;
        });
        cluster.say(machine.name() + " is removed");
    }

    /** Takes a node out of the cluster without a loss, and stops it. */
    void drainAndRemove(Member machine) {
        cluster.await(
                machine.name() + " is being drained",
                () -> cluster.any()
                        .ask("sys", "SERVER.EVACUATE", peer(machine))
                        .path("success")
                        .asBoolean());
        awaitBalancer(machine, "drain", "drained");
        remove(machine, peer(machine));
        cluster.await(machine, "knows of its removal", _ -> machine.health("").contains("removed"));
        machine.node().stop();
    }

    private static String peer(Member machine) {
        return "{\"peer\":\"" + machine.name() + "\"}";
    }

    /** Waits until the balancer shows a value for a node. */
    void awaitBalancer(Member machine, String field, String value) {
        cluster.await(
                "the balancer shows %s as %s".formatted(machine.name(), value),
                () -> cluster.any()
                        .ask("sys", "META.BALANCER.INFO", "{}")
                        .path("nodes")
                        .valueStream()
                        .anyMatch(node -> node.path("name").asText().equals(machine.name())
                                && node.path(field).asText().equals(value)));
    }
}
