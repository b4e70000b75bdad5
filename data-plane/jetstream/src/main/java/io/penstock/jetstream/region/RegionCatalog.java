package io.penstock.jetstream.region;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.api.catalog.InFlight;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.host.CallScope;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.OwnStreams;
import io.penstock.jetstream.host.StreamCatalog;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.function.Consumer;

/**
 * Puts an account's other regions behind this region's catalog. The node that answers for the catalog decides where a
 * request goes, so it is forwarded once. Owned by the control loop.
 */
final class RegionCatalog implements StreamCatalog {
    /** So many requests of one account wait for other regions; its further ones stay in its queue. */
    private static final int MAX_IN_FLIGHT = 64;

    private static final long RETRY_NANOS = 50_000_000L;

    private final StreamCatalog local;
    private final OwnStreams own;
    private final OtherRegions others;
    private final RegionCalls calls;
    private final RegionChanges changes;
    private final MergedAnswers merged;
    private final InFlight inFlight = new InFlight(MAX_IN_FLIGHT);

    RegionCatalog(StreamCatalog local, OwnStreams own, OtherRegions others, RegionCalls calls, RegionChanges changes) {
        this.local = local;
        this.own = own;
        this.others = others;
        this.calls = calls;
        this.changes = changes;
        this.merged = new MergedAnswers(own, others, calls);
    }

    @Override
    public boolean handle(ApiCall call, String[] tokens) throws InvalidJsonException {
        GroupLoop loop = call.account().host().loop();
        if (call.scope().isChecked() || !call.account().context().spansRegions() || !own.ledAt(loop.steady())) {
            return local.handle(call, tokens);
        }
        if (!own.ledAt(call.heard())) {
            local.skipped(call);
            return true;
        }
        if (!own.sure()) {
            loop.schedule(RETRY_NANOS, () -> call.account().requests().answer(call));
            return true;
        }
        return (!Calls.levelTooHigh(call) && route(call, tokens)) || local.handle(call, tokens);
    }

    /** Answers false for a request that concerns only this region. */
    private boolean route(ApiCall call, String[] tokens) throws InvalidJsonException {
        String type = ResponseTypes.of(tokens);
        String verb = tokens[2].equals("STREAM") && tokens.length > 3 ? tokens[3] : "";
        boolean whole = call.scope() == CallScope.ACCOUNT;
        if (whole && tokens.length == 3 && tokens[2].equals("INFO")) {
            return begin(call, type, merged::accountInfo);
        }
        if (whole && (verb.equals("NAMES") || verb.equals("LIST"))) {
            Requests.StreamsPaged page = Calls.optional(
                    call,
                    Requests.StreamsPaged.class,
                    call.account().host().options().strict());
            return begin(call, type, pending -> merged.streams(pending, page, verb.equals("LIST")));
        }
        String token = !verb.isEmpty() || tokens[2].equals("CONSUMER") ? ApiSubjects.stream(call.subject()) : null;
        if (token == null) {
            return false;
        }
        String name = Subjects.toUtf8(token);
        StreamConfig stream = own.get(call.account().name(), name);
        boolean here = stream != null;
        boolean plain = tokens.length == 5;
        if (plain && !here && (verb.equals("CREATE") || verb.equals("RESTORE"))) {
            return begin(call, type, pending -> changes.create(pending, name, verb.equals("RESTORE")));
        }
        if (plain && here && verb.equals("UPDATE")) {
            return begin(call, type, pending -> changes.update(pending, call, name));
        }
        if (plain && here && verb.equals("DELETE") && StreamRole.of(stream).isPromoted()) {
            return begin(call, type, pending -> changes.deletePromoted(pending, name));
        }
        if (plain && verb.equals("PROMOTE") && (here || !whole)) {
            return begin(call, type, pending -> changes.promote(pending, name));
        }
        if (plain && verb.equals("DEMOTE") && (here || !whole)) {
            return begin(call, type, pending -> changes.demote(pending, name));
        }
        boolean changesRole = verb.equals("PROMOTE") || verb.equals("DEMOTE");
        return !here && whole && begin(call, type, pending -> find(pending, name, changesRole));
    }

    private boolean begin(ApiCall call, String type, Consumer<PendingCall> first) {
        PendingCall pending = new PendingCall(call, type, inFlight);
        pending.run(() -> first.accept(pending));
        return true;
    }

    /** A stream is "not found" only after the regions that can be reached have been asked. */
    private void find(PendingCall pending, String name, boolean changesRole) {
        if (changes.forwardToHolder(pending, name)) {
            return;
        }
        others.sync(pending.account(), pending.then(() -> {
            if (changes.forwardToHolder(pending, name)) {
                return;
            }
            // The leader of a stream that was made here meanwhile ignores the request, which is older.
            if (changesRole || own.get(pending.account().name(), name) != null) {
                throw JsError.STREAM_NOT_FOUND.raise();
            }
            pending.answerHere();
        }));
    }

    /** The asker repeats a request that gets no answer. */
    @Override
    public void forwardLetters(ApiCall call) {
        String name = LetterCalls.streamAskedBy(call.subject(), call.reply());
        List<RemoteStream> named = call.account().context().remote().named(name);
        if (named.size() == 1
                && call.scope() == CallScope.ACCOUNT
                && own.sure()
                && own.get(call.account().name(), name) == null) {
            calls.send(call.account(), named.getFirst().region(), RegionCalls.Request.of(call));
        }
    }

    @Override
    public RestoreTarget restore(ApiCall call, StreamConfig asked) {
        return local.restore(call, asked);
    }

    @Override
    public void catchUp(Consumer<Boolean> done) {
        local.catchUp(done);
    }

    @Override
    public void catchUpEverywhere(HostedAccount account, Consumer<Boolean> done) {
        local.catchUp(current -> {
            if (current && account.context().spansRegions()) {
                others.catchUp(account, done);
            } else {
                done.accept(current);
            }
        });
    }

    @Override
    public StreamConfig streamFor(String account, String subject) {
        return local.streamFor(account, subject);
    }

    @Override
    public boolean leads() {
        return local.leads();
    }

    @Override
    public void heard(ApiCall call) {
        local.heard(call);
    }

    @Override
    public void skipped(ApiCall call) {
        local.skipped(call);
    }
}
