package io.penstock.jetstream.host;

import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.move.Exporter;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** All groups of a node, whichever loop they are on, and the questions that replicas ask each other. Any thread. */
public final class GroupRegistry implements PeerRequests {
    /** The way to other nodes. */
    public interface Transport {
        CompletionStage<byte[]> ask(String node, byte[] request);
    }

    private final String self;
    private final SoloGroups solo;
    private final ConcurrentSkipListMap<String, HostedGroup> replicated = new ConcurrentSkipListMap<>();
    private volatile Transport transport = (node, request) -> PeerQuestion.failed("has no way to node " + node);

    private volatile UnaryOperator<String> leaders = _ -> null;
    private volatile ClientPauses pauses = ClientPauses.NONE;
    private volatile Consumer<GroupContext> leading = _ -> {};

    GroupRegistry(String self, SoloGroups solo) {
        this.self = self;
        this.solo = solo;
    }

    void add(HostedGroup group) {
        if (group.replicated()) {
            replicated.put(group.name(), group);
        } else {
            solo.add(group);
        }
    }

    void remove(HostedGroup group) {
        replicated.remove(group.name(), group);
    }

    public SoloGroups solo() {
        return solo;
    }

    /** A replicated group, or null when this node has no replica of it. */
    public HostedGroup replica(String group) {
        return replicated.get(group);
    }

    /** The replicated groups, by name. */
    public Collection<HostedGroup> replicas() {
        return replicated.values();
    }

    /** Whether this node leads the group that has this name in the metadata, and has started all its streams. */
    public boolean leads(String group) {
        HostedGroup replica = replicated.get(group);
        return replica == null
                ? group.equals(GroupName.soloOf(self)) && solo.leading() && !solo.starting()
                : replica.leadsAllStreams();
    }

    /** The groups that this node leads, by their names in the metadata. */
    public List<String> led() {
        return Stream.concat(replicated.keySet().stream(), Stream.of(GroupName.soloOf(self)))
                .filter(this::leads)
                .toList();
    }

    @Override
    public String leader(String group) {
        if (group.startsWith(GroupName.SOLO + ":")) {
            return group.substring(GroupName.SOLO.length() + 1);
        }
        String node = announcedLeader(group);
        if (node != null) {
            return node;
        }
        // A replica can know a new leader before its announcement arrives.
        HostedGroup replica = replicated.get(group);
        String followed = replica == null ? "" : replica.log().leader();
        return followed.isEmpty() ? self : followed;
    }

    /** The node that has announced itself as the leader of a replicated group, or null. */
    public String announcedLeader(String group) {
        return leaders.apply(group);
    }

    /** Sets who names the leader of a replicated group, or null for none. */
    public void findLeadersWith(UnaryOperator<String> source) {
        leaders = source;
    }

    public void pauseClientsWith(ClientPauses cluster) {
        pauses = cluster;
    }

    ClientPauses pauses() {
        return pauses;
    }

    /** Sets how other nodes are asked. */
    public void reach(Transport way) {
        transport = way;
    }

    @Override
    public CompletionStage<byte[]> ask(String node, byte[] request) {
        return node.equals(self) ? answer(request) : transport.ask(node, request);
    }

    /** Answers a question of this node or another, on the loop of the group that it concerns. */
    public CompletionStage<byte[]> answer(byte[] request) {
        PeerQuestion question;
        try {
            question = PeerQuestion.decode(request);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            return CompletableFuture.failedFuture(e);
        }
        HostedGroup group = question.group().equals(GroupName.soloOf(self))
                ? solo.claimant(question.stream())
                : replicated.get(question.group());
        if (group == null) {
            return Exporter.notLed(question);
        }
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        group.context().loop().execute(() -> answerOnLoop(group, question, answer));
        return answer;
    }

    private static void answerOnLoop(HostedGroup group, PeerQuestion question, CompletableFuture<byte[]> answer) {
        try {
            CompletionStage<byte[]> stage =
                    group.context().isStopped() ? Exporter.notLed(question) : group.answer(question);
            var _ = stage.whenComplete((bytes, failure) -> {
                if (failure == null) {
                    answer.complete(bytes);
                } else {
                    answer.completeExceptionally(failure);
                }
            });
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    /** Sets what runs on a replicated group's loop when this node begins to lead it. */
    public void onLeading(Consumer<GroupContext> listener) {
        leading = listener;
    }

    void startedLeading(GroupContext group) {
        leading.accept(group);
    }
}
