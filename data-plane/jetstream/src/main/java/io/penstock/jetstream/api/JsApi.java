package io.penstock.jetstream.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.api.catalog.RegionChecks;
import io.penstock.jetstream.api.consumer.ConsumerChanges;
import io.penstock.jetstream.api.consumer.ConsumerCreation;
import io.penstock.jetstream.api.consumer.ConsumerRequests;
import io.penstock.jetstream.api.consumer.LetterService;
import io.penstock.jetstream.api.consumer.RedriveRequests;
import io.penstock.jetstream.api.consumer.SharedStreams;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.DryRun;
import io.penstock.jetstream.api.request.LateReply;
import io.penstock.jetstream.api.request.MqttGuard;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.api.stream.BackupRequests;
import io.penstock.jetstream.api.stream.DirectGet;
import io.penstock.jetstream.api.stream.LeaderRequests;
import io.penstock.jetstream.api.stream.MessageRequests;
import io.penstock.jetstream.api.stream.MqttRequests;
import io.penstock.jetstream.api.stream.PurgeRequests;
import io.penstock.jetstream.api.stream.SchemaRequests;
import io.penstock.jetstream.api.stream.StatusRequests;
import io.penstock.jetstream.api.stream.StreamRequests;
import io.penstock.jetstream.api.stream.SubjectPages;
import io.penstock.jetstream.api.stream.UncopiedRequests;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.backup.Sessions;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiHandler;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.Redirects;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.io.Serial;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes a request of the API to whoever answers it. Each loop has its own. */
public final class JsApi implements ApiHandler {
    private static final Logger LOG = LoggerFactory.getLogger(JsApi.class);

    private final StreamRequests streams;
    private final SubjectPages subjects;
    private final StatusRequests statuses;
    private final PurgeRequests purges;
    private final ConsumerRequests consumers;
    private final ConsumerCreation consumerCreation;
    private final ConsumerChanges consumerChanges;
    private final SharedStreams shared;
    private final RedriveRequests redrives = new RedriveRequests();
    private final MessageRequests messages;
    private final DirectGet direct;
    private final LeaderRequests leaders;
    private final BackupRequests backups;

    /** @param sessions the backups and restores of the node */
    public JsApi(JetStreamOptions options, Sessions sessions) {
        streams = new StreamRequests(options);
        subjects = new SubjectPages(options);
        statuses = new StatusRequests(options);
        purges = new PurgeRequests(options);
        consumers = new ConsumerRequests(options);
        consumerCreation = new ConsumerCreation(options);
        consumerChanges = new ConsumerChanges(options);
        shared = new SharedStreams(consumerCreation);
        messages = new MessageRequests(options);
        direct = new DirectGet(options);
        leaders = new LeaderRequests(options);
        backups = new BackupRequests(options, sessions);
    }

    @Override
    public void handle(ApiCall call) {
        String[] tokens = DryRun.subject(call).split("\\.", -1);
        // tokens 0 and 1 are $JS and API
        String type = ResponseTypes.of(tokens);
        try {
            GroupHost host = call.account().host();
            if (MqttGuard.refuses(call, type)) {
                return;
            }
            if (LetterService.handle(call)) {
                if (host.isControl()) {
                    host.hosts().catalog().forwardLetters(call);
                }
                return;
            }
            checkHandover(call, tokens);
            if (awaitsPromotionCheck(call, type)) {
                return;
            }
            if (host.isControl()
                    && !isMessages(tokens)
                    && host.hosts().catalog().handle(call, tokens)) {
                return;
            }
            if (isMessages(tokens) || !refusedByLevel(call, type)) {
                dispatch(call, tokens);
            }
        } catch (Calls.NotAnsweredHere e) {
            e.retry(call);
        } catch (UnknownRequestException e) {
            LOG.debug(
                    "account {} asks for what there is not: {}", call.account().name(), call.subject());
            if (!call.management()) {
                call.account().context().shared().countApi(true);
            }
        } catch (InvalidJsonException e) {
            Responder.error(call, type, JsError.INVALID_JSON.of(e.getMessage()));
        } catch (RuntimeException e) {
            Responder.failed(call, type, e);
        }
    }

    /** Refuses a client's change that would be confirmed here and miss the last cut. */
    private static void checkHandover(ApiCall call, String[] tokens) {
        if (!call.account().context().spansRegions()
                || isMessages(tokens)
                || call.trusted()
                || ApiSubjects.onlyReads(call.subject())) {
            return;
        }
        String name = ApiSubjects.leaderOf(call.subject());
        StreamLeader stream = name == null ? null : call.account().stream(name);
        if (stream != null && stream.account().awaitsSuccessor(stream.machine().config())) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
    }

    /** Holds a change back while the stream checks for a promotion, and refuses it if there was one. */
    private static boolean awaitsPromotionCheck(ApiCall call, String type) throws InvalidJsonException {
        if (!call.account().context().spansRegions()
                || (call.trusted() && !call.management())
                || !ApiSubjects.changesCopiedState(call.subject())) {
            return false;
        }
        String name = ApiSubjects.leaderOf(call.subject());
        StreamLeader stream = name == null ? null : call.account().stream(name);
        // The request may have spent the check in the account's queue.
        boolean outdated = Redirects.isOutdated(call);
        if (stream == null || !(outdated || stream.promotionCheck().isPending()) || createsReader(call, stream)) {
            return false;
        }
        if (outdated) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        Runnable resume = () -> {
            if (stream.account().isReplaced(stream.machine().config())) {
                Responder.error(call, type, JsError.CLUSTER_NOT_AVAIL.of());
            } else {
                call.account().requests().answer(call);
            }
        };
        int bytes = call.subject().length() + call.headers().length + call.body().length;
        if (!stream.promotionCheck().tryAwait(bytes, () -> call.account().host().execute(resume))) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        return true;
    }

    /** No standby copies a consumer such as a watcher. Its client creates it again after a promotion. */
    private static boolean createsReader(ApiCall call, StreamLeader stream) throws InvalidJsonException {
        ConsumerConfig config = call.subject().startsWith("$JS.API.CONSUMER.CREATE.")
                ? Calls.optional(call, Requests.ConsumerCreate.class, false).config()
                : null;
        return config != null
                && !ConsumerRules.failsOver(config, stream.machine().config());
    }

    /** There is no such request: nobody answers it. */
    private static final class UnknownRequestException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1L;

        UnknownRequestException() {
            super(null, null, false, false);
        }
    }

    /** Tells who asked for a stream, or for a change of it, how it went. */
    @Override
    public void assigned(HostedAccount account, StreamAssignment assignment, StreamLeader stream, ApiError refused) {
        StreamAssignment.Request request = assignment.request();
        ApiCall call = ApiCall.of(account, request);
        String type = request.create() ? "stream_create_response" : "stream_update_response";
        if (refused != null) {
            LateReply.repeatIfUnheard(call, () -> Responder.error(type, refused));
            Responder.error(call, type, refused);
            return;
        }
        ObjectNode fields = JetStreamJson.tree(Views.stream(stream, true, true, null, null));
        if (StreamRole.of(assignment.config()).isPromoted()) {
            fields.withObjectProperty("config")
                    .put("name", RequestBodies.streamName(request.body(), assignment.stream()));
        }
        if (request.create()) {
            fields.put("did_create", true);
        }
        LateReply.repeatIfUnheard(call, () -> Responder.encode(type, Responder.asAsked(call, fields)));
        if (stream.group().supports(ClusterFeature.SAFE_DEFAULTS)) {
            Responder.okWithoutEvent(call, type, fields);
        } else {
            Responder.ok(call, type, fields);
        }
        account.advisories().stream(
                request.create() ? "CREATED" : "UPDATED", assignment.stream(), request.create() ? "create" : "modify");
    }

    private static boolean isMessages(String[] tokens) {
        return tokens[2].equals("DIRECT")
                || (tokens.length > 4 && tokens[2].equals("CONSUMER") && tokens[3].equals("MSG"));
    }

    private void dispatch(ApiCall call, String[] tokens) throws InvalidJsonException {
        String area = tokens[2];
        String verb = tokens.length > 3 ? tokens[3] : "";
        String name = tokens.length > 4 ? Subjects.toUtf8(tokens[4]) : "";
        switch (area) {
            case "STREAM" -> stream(call, tokens, verb, name);
            case "CONSUMER" -> consumer(call, tokens, verb, name);
            case "DIRECT" -> direct.handle(call, tokens);
            case "META", "SERVER", "ACCOUNT" -> {
                // Matters of the system account; to others it is as if there were no such requests.
            }
            default -> throw new UnknownRequestException();
        }
    }

    private void stream(ApiCall call, String[] tokens, String verb, String name) throws InvalidJsonException {
        if ((verb.equals("MSG") || verb.equals("SCHEMAS")) && tokens.length == 6) {
            String target = Subjects.toUtf8(tokens[5]);
            switch (verb + "." + tokens[4]) {
                case "MSG.GET" -> messages.get(call, target);
                case "MSG.DELETE" -> messages.delete(call, target);
                case "SCHEMAS.GET" -> SchemaRequests.get(call, target);
                case "SCHEMAS.SET" -> SchemaRequests.set(call, target);
                default -> throw new UnknownRequestException();
            }
            return;
        }
        if (verb.equals("LEADER") && tokens.length == 6 && tokens[4].equals("STEPDOWN")) {
            leaders.stream(call, Subjects.toUtf8(tokens[5]));
            return;
        }
        boolean named = tokens.length == 5;
        switch (verb) {
            case "INFO" -> streams.info(call, require(named, name));

            case "SUBJECTS" -> subjects.list(call, require(named, name));
            case "STATUS" -> statuses.status(call, require(named, name));
            case "SCHEDULES" -> statuses.schedules(call, require(named, name));
            case "MQTT_STATUS" -> MqttRequests.status(call, require(named, name));
            case "MQTT_SESSIONS" -> MqttRequests.sessions(call, require(named, name));
            case "MQTT_REMOVE" -> MqttRequests.remove(call, require(named, name));
            case "PURGE" -> purges.purge(call, require(named, name));
            case "SNAPSHOT" -> backups.snapshot(call, require(named, name));
            case "RESTORE" -> backups.restore(call, require(named, name));
            case "UNCOPIED" -> UncopiedRequests.handle(call, require(named, name));
            case "PROMOTE", "DEMOTE" -> throw RegionChecks.noPromotion();
            case "PEER", "LEADER", "CANCEL_MOVE" -> throw JsError.CLUSTER_REQUIRED.raise();
            default -> throw new UnknownRequestException();
        }
    }

    private void consumer(ApiCall call, String[] tokens, String verb, String name) throws InvalidJsonException {
        switch (verb) {
            case "NAMES" -> consumers.names(call, require(tokens.length == 5, name));
            case "LIST" -> consumers.list(call, require(tokens.length == 5, name));
            case "CREATE", "DURABLE" -> consumerCreation.create(call, tokens);
            case "SHARED" -> shared.handle(call, tokens);
            case "MSG" -> {
                if (tokens.length != 7 || !tokens[4].equals("NEXT")) {
                    throw new UnknownRequestException();
                }
                consumers.next(call, Subjects.toUtf8(tokens[5]), Subjects.toUtf8(tokens[6]));
            }
            case "LEADER" -> {
                if (tokens.length != 7 || !tokens[4].equals("STEPDOWN")) {
                    throw new UnknownRequestException();
                }
                leaders.consumer(call, Subjects.toUtf8(tokens[5]), Subjects.toUtf8(tokens[6]));
            }
            case "PEER" -> {
                if (tokens.length != 7 || !(tokens[4].equals("REMOVE") || tokens[4].equals("EVACUATE"))) {
                    throw new UnknownRequestException();
                }
                leaders.consumerPeer(call, Subjects.toUtf8(tokens[5]), Subjects.toUtf8(tokens[6]));
            }
            case "INFO", "DELETE", "PAUSE", "RESET", "STATUS", "REDRIVE", "UNPIN" -> {
                String consumer = Subjects.toUtf8(require(tokens.length == 6, tokens[tokens.length - 1]));
                switch (verb) {
                    case "INFO" -> consumers.info(call, name, consumer);
                    case "DELETE" -> consumerChanges.delete(call, name, consumer);
                    case "PAUSE" -> consumerChanges.pause(call, name, consumer);
                    case "RESET" -> consumerChanges.reset(call, name, consumer);
                    case "STATUS" -> consumers.status(call, name, consumer);
                    case "REDRIVE" -> redrives.handle(call, name, consumer);
                    default -> consumers.unpin(call, name, consumer);
                }
            }
            default -> throw new UnknownRequestException();
        }
    }

    private static String require(boolean condition, String value) {
        if (!condition) {
            throw new UnknownRequestException();
        }
        return value;
    }

    private static boolean refusedByLevel(ApiCall call, String type) {
        if (Calls.levelTooHigh(call)) {
            Responder.error(call, type, JsError.REQUIRED_API_LEVEL.of());
            return true;
        }
        return false;
    }

    /** What an account without JetStream is answered on a subject of the API; null when that is no request. Any thread. */
    public static byte[] notEnabled(String subject) {
        String type = ResponseTypes.of(subject);
        return type.equals("system_response") ? null : Responder.error(type, JsError.NOT_ENABLED_FOR_ACCOUNT.of());
    }
}
