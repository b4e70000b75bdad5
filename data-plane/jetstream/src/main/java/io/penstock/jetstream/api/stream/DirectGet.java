package io.penstock.jetstream.api.stream;

import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.config.ListBound;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.sourcing.MirrorReads;
import io.penstock.jetstream.state.Phase;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.MessageGetRequest;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import java.util.Arrays;
import java.util.List;

/** Answers requests for messages with the messages themselves: one, a run of them, or the last of many subjects. */
public final class DirectGet {

    /** Asked for this consistency, a replica answers only once it has everything acknowledged before. */
    private static final String LINEARIZABLE = "linearizable";

    private final JetStreamOptions options;
    private final WaitingGets waitingGets = new WaitingGets(this::answer);

    public DirectGet(JetStreamOptions options) {
        this.options = options;
    }

    public void handle(ApiCall call, String[] tokens) {
        if (call.reply() == null || tokens.length < 5) {
            return;
        }
        if (tokens[3].equals(MirrorReads.VERB)) {
            answerForOrigin(call, tokens);
            return;
        }
        if (!tokens[3].equals("GET")) {
            return;
        }
        boolean linearizable = LINEARIZABLE.equals(call.consistency());
        if (!linearizable && waitingGets.take(call, tokens)) {
            return;
        }
        GroupContext group = call.account().streams().groupOf(Subjects.toUtf8(tokens[4]));
        if (group == null) {
            if (!passedToMirror(call, Subjects.toUtf8(tokens[4]))) {
                answer(call, tokens);
            }
            return;
        }
        if (linearizable && group.log() instanceof RaftGroup raft) {
            waitingGets.afterReadIndex(call, raft, () -> answerIf(owns(group, call, tokens), call, tokens));
        } else {
            group.read(() -> answerIf(!linearizable || owns(group, call, tokens), call, tokens));
        }
    }

    /**
     * Whether what this group has acknowledged is all there is of the stream. Not once it is fenced for a move: the next
     * group may be taking writes already.
     */
    private static boolean owns(GroupContext group, ApiCall call, String[] tokens) {
        String name = Subjects.toUtf8(tokens[4]);
        return group.equals(call.account().streams().groupOf(name))
                && call.account().machine(name).phase() == Phase.SERVING;
    }

    /** On a node alone, a mirror answers for an origin that is not there. In a cluster it subscribes by itself. */
    private static boolean passedToMirror(ApiCall call, String origin) {
        StreamDirectory directory = call.account().context().shared().directory();
        StreamDirectory.Entry mirror = call.account().host().clustered() ? null : directory.directMirrorOf(origin);
        if (mirror != null) {
            String subject = MirrorReads.subject(call.subject(), mirror.config().name());
            call.continueOn(
                    call.account().host().hosts().byIndex(mirror.loop()),
                    moved -> moved.account()
                            .requests()
                            .answer(new ApiCall(
                                    moved.account(),
                                    subject,
                                    moved.reply(),
                                    moved.headers(),
                                    moved.body(),
                                    moved.origin(),
                                    moved.heard())));
        }
        return mirror != null;
    }

    private void answerForOrigin(ApiCall call, String[] tokens) {
        StreamLeader mirror = call.account().stream(Subjects.toUtf8(tokens[4]));
        if (LINEARIZABLE.equals(call.consistency())
                || !MirrorReads.answers(mirror)
                || WaitingGets.isAheadOf(call, mirror)) {
            DirectReply.status(call, "503", "");
        } else {
            answer(call, tokens, mirror.machine());
        }
    }

    private void answerIf(boolean sure, ApiCall call, String[] tokens) {
        if (sure) {
            answer(call, tokens);
        } else {
            DirectReply.status(call, "503 No Leader", "");
        }
        call.account().host().soon();
    }

    private void answer(ApiCall call, String[] tokens) {
        StreamMachine stream = call.account().machine(Subjects.toUtf8(tokens[4]));
        if (stream == null
                || !stream.config().allowDirect()
                || (MetadataFlag.DELETED.isSet(stream.config()) && !call.trusted())) {
            DirectReply.status(call, "503", "Nats-Subject: " + Subjects.toUtf8(call.subject()) + "\r\n");
            return;
        }
        answer(call, tokens, stream);
    }

    private void answer(ApiCall call, String[] tokens, StreamMachine stream) {
        if (Calls.levelTooHigh(call)) {
            DirectReply.status(call, "412 Required Api Level", "");
            return;
        }
        MessageGetRequest request = request(call, tokens);
        if (request == null) {
            return;
        }
        DirectReply reply = new DirectReply(call, stream, request, options.maxPending());
        GroupContext group = call.account().streams().groupOf(stream.config().name());
        try {
            if (!request.multiLast().isEmpty()) {
                multiLast(call, group, stream, request, reply);
            } else if (request.batch() > 0) {
                SlicedRequest.start(call, group, stream, new BatchGet(reply, request, stream.store()));
            } else {
                SlicedRequest.start(call, group, stream, one(request, reply));
            }
        } catch (ReadFailedException | DamagedMessageException e) {
            reply.failed(e);
        }
    }

    /** The request, or null when it was answered because it is none. */
    private static MessageGetRequest request(ApiCall call, String[] tokens) {
        boolean bySubject = tokens.length > 5;
        if (call.body().length == 0 && !bySubject) {
            DirectReply.status(call, "408 Empty Request", "");
            return null;
        }
        MessageGetRequest request;
        try {
            byte[] body = call.body().length == 0 ? new byte[] {'{', '}'} : call.body();
            request = JetStreamJson.readOne(body, MessageGetRequest.class);
        } catch (InvalidJsonException e) {
            DirectReply.status(call, "408 Malformed Request", "");
            return null;
        }
        if (bySubject) {
            if (request.seq() > 0
                    || !request.lastBySubj().isEmpty()
                    || !request.nextBySubj().isEmpty()
                    || !request.multiLast().isEmpty()
                    || request.startTime() != null
                    || request.batch() != 0
                    || request.upToSeq() != 0
                    || request.upToTime() != null) {
                DirectReply.status(call, "408 Bad Request", "");
                return null;
            }
            String subject = Subjects.toUtf8(String.join(".", Arrays.copyOfRange(tokens, 5, tokens.length)));
            return new MessageGetRequest(0, subject, "", 0, 0, null, List.of(), 0, null, request.noHdr());
        }
        if (isNothing(request)) {
            DirectReply.status(call, "408 Empty Request", "");
            return null;
        }
        if (!isValid(request)) {
            DirectReply.status(call, "408 Bad Request", "");
            return null;
        }
        String refusal = request.multiLast().isEmpty()
                ? null
                : ListRules.REQUEST.patterns(ListBound.MULTI_LAST, request.multiLast());
        if (refusal != null) {
            DirectReply.status(call, "408 Bad Request: " + refusal, "");
            return null;
        }
        return request;
    }

    private static boolean isNothing(MessageGetRequest r) {
        return r.seq() == 0
                && r.startTime() == null
                && r.lastBySubj().isEmpty()
                && r.nextBySubj().isEmpty()
                && r.multiLast().isEmpty();
    }

    private static boolean isValid(MessageGetRequest r) {
        if ((r.upToSeq() > 0 && r.upToTime() != null) || (r.seq() > 0 && r.startTime() != null)) {
            return false;
        }
        if (!r.multiLast().isEmpty()) {
            return r.lastBySubj().isEmpty() && r.nextBySubj().isEmpty();
        }
        if (r.batch() > 0 && !r.lastBySubj().isEmpty()) {
            return false;
        }
        return MessageRequests.isOne(r);
    }

    private static MessageSearch one(MessageGetRequest request, DirectReply reply) {
        return new MessageSearch(request) {
            @Override
            void answer(StoredMessage message) {
                if (message == null) {
                    reply.status("404 Message Not Found");
                } else {
                    reply.send(message, "");
                }
            }

            @Override
            public void failed(ApiCall call, RuntimeException cause) {
                reply.failed(cause);
            }
        };
    }

    private static void multiLast(
            ApiCall call, GroupContext group, StreamMachine stream, MessageGetRequest request, DirectReply reply) {
        StreamStore store = stream.store();
        long upTo = request.upToSeq();
        if (request.upToTime() != null) {
            upTo = store.exactSequenceAt(GoTime.nanos(request.upToTime()));
            if (upTo <= store.state().firstSequence()) {
                reply.status("404 No Results");
                return;
            }
            upTo--;
        }
        SlicedRequest.start(
                call, group, stream, new MultiLastGet(call.account().context(), reply, request, upTo, store));
    }
}
