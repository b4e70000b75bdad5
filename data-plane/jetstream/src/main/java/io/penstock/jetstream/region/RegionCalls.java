package io.penstock.jetstream.region;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Management;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.PublishRights;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.host.CallScope;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.Redirects;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Carries requests of the API to the nodes of one region, with their sender. Owned by the control loop.
 *
 * <p>They travel in the tenant's account, so they share its bounds on a gateway. Their reply subject is reserved for
 * management, so no client can see or forge one. The answer goes straight to the client.
 */
final class RegionCalls {
    private static final String API = "$JS.API.";
    private static final String CALL = "$JS.REGION.CALL.";
    private static final String INBOX = Management.INBOX_PREFIX + "regions.";
    private static final String SEAL = INBOX + "call";
    private static final String QUEUE = "_sys_";

    /** So many calls of an account wait, and so long, for their inbox or for another region to load the account. */
    private static final int MAX_EARLY_CALLS = 64;

    private static final long WAIT_NANOS = 2_000_000_000L;

    /**
     * What a region is asked.
     *
     * @param formerName that of a forwarded {@link ApiCall}; null when the request is addressed to the region
     */
    record Request(String subject, String reply, byte[] headers, byte[] body, MessageOrigin origin, String formerName) {
        Request(String subject, String reply, byte[] headers, byte[] body, MessageOrigin origin) {
            this(subject, reply, headers, body, origin, null);
        }

        /** A node's own request about a stream. */
        static Request about(String verb, String stream, byte[] body) {
            return new Request(
                    API + "STREAM." + verb + "." + Subjects.fromUtf8(stream), null, Headers.NONE, body, null);
        }

        static Request of(ApiCall call) {
            return new Request(
                    call.subject(), call.reply(), call.headers(), call.body(), call.origin(), call.formerName());
        }

        private byte[] encode() {
            ByteWriter out = new ByteWriter(256 + body.length)
                    .latin(subject)
                    .latin(reply == null ? "" : reply)
                    .block(headers)
                    .block(body)
                    .block(origin == null ? Headers.NONE : JetStreamJson.write(origin));
            return (formerName == null ? out : out.text(formerName)).toBytes();
        }

        private static Request decode(byte[] bytes) {
            ByteReader in = new ByteReader(bytes);
            String subject = in.latin();
            String reply = in.latin();
            byte[] headers = in.block();
            byte[] body = in.block();
            byte[] origin = in.block();
            return new Request(
                    subject,
                    reply.isEmpty() ? null : reply,
                    headers,
                    body,
                    origin.length == 0 ? null : JetStreamJson.readOwn(origin, MessageOrigin.class),
                    in.hasMore() ? in.text() : null);
        }
    }

    private final GroupHost control;
    private final OtherRegions others;
    private final RegionRpc rpc;
    private final String own;

    /** By account, then by region; under the empty name the one that hears calls. */
    private final Map<String, Map<String, InternalClient.InternalSubscription>> subscriptions = new HashMap<>();

    RegionCalls(GroupHost control, OtherRegions others, RegionRpc rpc) {
        this.rpc = rpc;
        this.control = control;
        this.others = others;
        this.own = control.options().region();
    }

    // --- hearing --------------------------------------------------------------------------------------------------

    /** Brings an account's subscriptions in line with its rights and the known regions. */
    void subscribe(HostedAccount account) {
        InternalClient client = account.client();
        if (client == null || !account.context().spansRegions()) {
            unsubscribe(account.name());
            return;
        }
        Map<String, InternalClient.InternalSubscription> open =
                subscriptions.computeIfAbsent(account.name(), _ -> new HashMap<>());
        AtomicInteger early = new AtomicInteger();
        open.computeIfAbsent(
                "",
                _ -> client.subscribe(
                        CALL + Subjects.fromUtf8(own), message -> receive(account, client, early, message)));
        Stream.concat(Stream.of(own), others.names().stream()).forEach(region -> {
            String prefix = "$JS.region-" + Subjects.fromUtf8(region) + ".API.";
            InternalClient.InternalHandler handler = message -> addressed(
                    account, client, early, region, API + message.subject().substring(prefix.length()), message);
            open.computeIfAbsent(region, _ -> client.subscribeQueue(prefix + ">", QUEUE, handler));
        });
    }

    private void unsubscribe(String account) {
        Map<String, InternalClient.InternalSubscription> open = subscriptions.remove(account);
        if (open != null) {
            open.values().forEach(InternalClient.InternalSubscription::close);
        }
    }

    boolean isSubscribed(String account) {
        return subscriptions.containsKey(account);
    }

    void close() {
        List.copyOf(subscriptions.keySet()).forEach(this::unsubscribe);
    }

    /**
     * On the sender's event loop.
     *
     * @param early the account's calls that wait for their inbox
     */
    private void receive(HostedAccount account, InternalClient client, AtomicInteger early, InboundMessage message) {
        if (!SEAL.equals(message.reply())) {
            return;
        }
        Request request = Request.decode(Messages.payload(message));
        ApiCall call = callOf(account, request);
        if (call.isPart()) {
            // The account's queue may be paused by requests that wait for a part from the asker's region.
            control.execute(() -> account.requests().answer(call));
        } else if (ApiSubjects.asksForMessages(call.subject())) {
            toLeader(call);
        } else if (call.reply() == null || client.hasInterest(call.reply())) {
            account.requests().submit(call);
        } else if (early.incrementAndGet() <= MAX_EARLY_CALLS) {
            control.execute(() -> awaitInbox(client, call, early));
        } else {
            early.decrementAndGet();
            account.requests().submit(call);
        }
    }

    private ApiCall callOf(HostedAccount account, Request request) {
        long heard = control.loop().steady();
        String formerName = request.formerName == null ? "" : request.formerName;
        Function<CallScope, ApiCall> call = scope -> new ApiCall(
                account,
                request.subject,
                request.reply,
                request.headers,
                request.body,
                request.origin,
                heard,
                scope,
                null,
                formerName);
        if (request.formerName != null) {
            // The sender's region may not have heard of a promotion yet.
            ApiCall redirected = Redirects.follow(call.apply(CallScope.ACCOUNT));
            if (!redirected.subject().equals(request.subject)) {
                return redirected;
            }
        }
        return call.apply(CallScope.REGION);
    }

    /** The client's node announces its inbox and another node forwards its request, so the request can arrive first. */
    private void awaitInbox(InternalClient client, ApiCall call, AtomicInteger early) {
        awaitInterest(client, call.reply(), () -> {
            early.decrementAndGet();
            call.account().requests().submit(call);
        });
    }

    /** Runs {@code next} on the control loop once the subject has a subscriber, or after the wait. */
    private void awaitInterest(InternalClient client, String subject, Runnable next) {
        assert OnLoop.check(control.loop());
        CompletableFuture<Void> ready = new CompletableFuture<>();
        GroupLoop.Timer timeout = control.loop().schedule(WAIT_NANOS, () -> ready.complete(null));
        InternalClient.InternalSubscription watch = client.watchInterest(subject, present -> {
            if (present) {
                ready.complete(null);
            }
        });
        var _ = ready.thenRun(() -> control.execute(() -> {
            timeout.cancel();
            watch.close();
            next.run();
        }));
    }

    private void toLeader(ApiCall call) {
        String token = ApiSubjects.stream(call.subject());
        StreamDirectory directory = call.account().context().shared().directory();
        StreamDirectory.Entry stream = token == null ? null : directory.get(Subjects.toUtf8(token));
        if (stream != null) {
            call.continueOn(
                    control.hosts().byIndex(stream.loop()),
                    moved -> moved.account().requests().submit(moved));
        }
    }

    /** A client asks one region by its prefix; on its event loop. The prefix does not get it around a denied subject. */
    private void addressed(
            HostedAccount account,
            InternalClient client,
            AtomicInteger early,
            String region,
            String subject,
            InboundMessage message) {
        MessageOrigin origin = message.origin();
        boolean allowed = !subject.startsWith("$", API.length())
                && new PublishRights(false, List.of(), origin.rights().deny()).allows(subject);
        Request request =
                new Request(subject, message.reply(), Messages.headers(message), Messages.payload(message), origin);
        String asked = message.subject();
        if (!allowed) {
            refuse(client, asked, request, null);
        } else if (!reachable(region)) {
            refuse(client, asked, request, region);
        } else if (!client.publish(Authority.COMMAND, call(region), SEAL, Headers.NONE, request.encode())) {
            if (early.incrementAndGet() <= MAX_EARLY_CALLS) {
                control.execute(() -> loadAndSend(account, client, early, region, asked, request));
            } else {
                early.decrementAndGet();
                refuse(client, asked, request, region);
            }
        }
        client.flush();
    }

    /** A region hears an account's requests only once it has loaded the account. */
    private void loadAndSend(
            HostedAccount account,
            InternalClient client,
            AtomicInteger early,
            String region,
            String asked,
            Request request) {
        rpc.ask(region, RegionChanges.LOAD, account.name(), Boolean.class, WAIT_NANOS, _ -> {});
        awaitInterest(client, call(region), () -> {
            early.decrementAndGet();
            if (!client.publish(Authority.COMMAND, call(region), SEAL, Headers.NONE, request.encode())) {
                refuse(client, asked, request, region);
            }
            client.flush();
        });
    }

    /** @param away the region that did not take the request, or null when the client may not send it */
    private static void refuse(InternalClient client, String asked, Request request, String away) {
        if (request.reply == null) {
            return;
        }
        if (away == null || ApiSubjects.asksForMessages(request.subject)) {
            client.noResponders(asked, request.reply);
        } else {
            String type = ResponseTypes.of(request.subject);
            client.publish(request.reply, null, Headers.NONE, Responder.error(type, unreachable(away)));
        }
    }

    // --- asking ---------------------------------------------------------------------------------------------------

    static ApiError unreachable(String region) {
        return JsError.STREAM_OFFLINE_REASON.of("region \"" + region + "\" is unreachable");
    }

    private boolean reachable(String region) {
        return region.equals(own) || others.reachable(region);
    }

    private static String call(String region) {
        return CALL + Subjects.fromUtf8(region);
    }

    /** Whether a node of the region hears the account's calls. */
    boolean isHeard(HostedAccount account, String region) {
        return account.context().hasInterest(call(region));
    }

    /** Answers false when the region cannot be reached. */
    boolean send(HostedAccount account, String region, Request request) {
        return reachable(region) && account.context().request(call(region), SEAL, Headers.NONE, request.encode());
    }

    /** Has another region answer the client, or tells the client why it cannot. */
    void forward(ApiCall call, String type, String region) {
        if (!send(call.account(), region, Request.of(call))) {
            Responder.error(call, type, unreachable(region));
        }
    }

    /** Asks a region, which may be this one, for its part of an answer. {@code done} gets null without one. */
    void ask(HostedAccount account, String region, Request request, long timeoutNanos, Consumer<ObjectNode> done) {
        askWithError(
                account,
                region,
                request,
                timeoutNanos,
                fields -> done.accept(fields == null || fields.has("error") ? null : fields));
    }

    /** As {@link #ask}, but a refusal is an answer too. */
    void askWithError(
            HostedAccount account, String region, Request request, long timeoutNanos, Consumer<ObjectNode> done) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        String inbox = INBOX + Advisories.id(control.random());
        InternalClient.InternalSubscription subscription =
                account.client().subscribe(inbox, message -> answer.complete(Messages.payload(message)));
        boolean sent = send(account, region, new Request(request.subject, inbox, request.headers, request.body, null));
        GroupLoop.Timer timeout = control.loop().schedule(sent ? timeoutNanos : 0, () -> answer.complete(Headers.NONE));
        var _ = answer.thenAccept(body -> control.execute(() -> {
            timeout.cancel();
            subscription.close();
            ObjectNode fields = body.length == 0 ? null : JetStreamJson.readOwn(body, ObjectNode.class);
            done.accept(fields == null ? null : fields.without("type"));
        }));
    }
}
