package io.penstock.jetstream.cluster.rpc;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** The wire name of each request. */
enum Verb {
    HELLO("hello", PeerRequest.Hello.class, PeerRequest.HelloReply.class),
    FOUND("found", PeerRequest.Found.class, PeerRequest.Empty.class),
    JOIN("join", PeerRequest.Join.class, PeerRequest.Empty.class),
    REMOVED("removed", PeerRequest.Removed.class, PeerRequest.Empty.class),
    RESTARTED("back", PeerRequest.Restarted.class, PeerRequest.RestartedReply.class),
    RENAME("rename", PeerRequest.Rename.class, PeerRequest.Empty.class),

    SEEN("seen?", PeerRequest.Seen.class, PeerRequest.SeenReply.class),
    PROGRESS("progress", PeerRequest.Progress.class, PeerRequest.Empty.class),
    GIVEN_UP("given-up", PeerRequest.GivenUp.class, PeerRequest.Empty.class),
    REPLICAS("replicas?", PeerRequest.Replicas.class, PeerRequest.ReplicasReply.class),
    FORCE_VOTER("force-voter", PeerRequest.ForceVoter.class, PeerRequest.Empty.class),
    ASSIGN("assign", PeerRequest.Assign.class, PeerRequest.AdoptReply.class),

    LOST("forgot", PeerRequest.Lost.class, PeerRequest.Empty.class),
    CLEARED("cleared", PeerRequest.Cleared.class, PeerRequest.Empty.class),
    MEMBER("member?", PeerRequest.Member.class, PeerRequest.MemberReply.class),
    TRANSFER("transfer", PeerRequest.Transfer.class, PeerRequest.Empty.class),
    PAUSE("hold", PeerRequest.Pause.class, PeerRequest.Empty.class),
    RELEASE("release", PeerRequest.Release.class, PeerRequest.Empty.class),
    SERVING("serving?", PeerRequest.Serving.class, PeerRequest.ServingReply.class),
    LAST_INDEX("last-index?", PeerRequest.LastIndex.class, PeerRequest.LastIndexReply.class),
    MOVED("moved", PeerRequest.Moved.class, PeerRequest.Empty.class),
    ADOPT("adopt", PeerRequest.Adopt.class, PeerRequest.AdoptReply.class),
    STREAM_INFOS("infos", PeerRequest.StreamInfos.class, ObjectNode.class),
    SKIPPED("skipped?", PeerRequest.Skipped.class, PeerRequest.SkippedReply.class),
    STATUS_UPDATE("status-update", PeerRequest.StatusUpdate.class, PeerRequest.Empty.class),
    FULL_STATUS_WANTED("full-status", PeerRequest.FullStatusWanted.class, PeerRequest.Empty.class),
    ACCOUNTS_ENABLED("accounts", PeerRequest.AccountsEnabled.class, PeerRequest.Empty.class),
    LOAD("load?", PeerRequest.Load.class, NodeLoad.class),
    QUOTA_COUNT("quota", PeerRequest.QuotaCount.class, PeerRequest.QuotaCountReply.class),
    ACCOUNT_USAGE("usage?", PeerRequest.AccountUsage.class, PeerRequest.AccountUsageReply.class);

    private static final Map<Class<?>, Verb> BY_TYPE = new HashMap<>();
    private static final Map<String, Verb> BY_NAME = new HashMap<>();

    static {
        for (Verb verb : values()) {
            BY_TYPE.put(verb.request, verb);
            BY_NAME.put(verb.wireName, verb);
        }
    }

    private record Envelope(String ask) {}

    private final String wireName;
    private final Class<? extends PeerRequest<?>> request;
    private final Class<?> reply;

    <R> Verb(String wireName, Class<? extends PeerRequest<R>> request, Class<R> reply) {
        this.wireName = wireName;
        this.request = request;
        this.reply = reply;
    }

    static Verb of(Class<?> request) {
        return Objects.requireNonNull(BY_TYPE.get(request), request.getName());
    }

    String wireName() {
        return wireName;
    }

    static byte[] encode(PeerRequest<?> request) {
        ObjectNode json = JetStreamJson.object().put("ask", of(request.getClass()).wireName);
        json.setAll(JetStreamJson.tree(request));
        return JetStreamJson.write(json);
    }

    /**
     * Reads a request.
     *
     * @throws IllegalArgumentException when its verb is unknown
     * @throws UncheckedIOException when it is malformed
     */
    static PeerRequest<?> decode(byte[] json) {
        String name = JetStreamJson.readOwn(json, Envelope.class).ask();
        Verb verb = BY_NAME.get(name);
        if (verb == null) {
            throw new IllegalArgumentException("nobody answers " + name);
        }
        return JetStreamJson.readOwn(json, verb.request);
    }

    @SuppressWarnings("unchecked") // The constructor ties each request's type to that of its reply.
    static <R> R decodeReply(PeerRequest<R> request, byte[] json) {
        return (R) JetStreamJson.readOwn(json, of(request.getClass()).reply);
    }
}
