package io.penstock.controlplane.streams.mqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.MqttStorage;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.protocol.mqtt.MqttTopics;
import io.penstock.protocol.mqtt.TopicFilter;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** The retained MQTT messages of an account. */
@Path("/v1/accounts/{account}/mqtt/retained")
@Tag("mqtt")
@Produces("application/json")
@RunOnVirtualThread
public class MqttRetainedResource {

    private static final int MAX_PAGE = 100;

    private final AccountAccess access;
    private final JetStream jetStream;
    private final StreamSubjects subjects;
    private final Commands commands;
    private final Paging paging;

    MqttRetainedResource(
            AccountAccess access, JetStream jetStream, StreamSubjects subjects, Commands commands, Paging paging) {
        this.access = access;
        this.jetStream = jetStream;
        this.subjects = subjects;
        this.commands = commands;
        this.paging = paging;
    }

    @Schema
    public record MqttRetained(
            String topic,
            int qos,
            @Doc(format = "date-time") String time,
            @Doc("Payload bytes, whole.") long size,
            Messages.Payload payload) {

        static MqttRetained of(JsonNode stored) {
            Messages.Message message = Messages.view(stored, Messages.PREVIEW);
            int qos = switch (message.header(MqttHeaders.QOS)) {
                case "1" -> 1;
                case "2" -> 2;
                case null, default -> 0;
            };
            return new MqttRetained(
                    MqttTopics.toTopic(Subjects.fromUtf8(message.subject())),
                    qos,
                    message.time(),
                    message.size(),
                    message.payload());
        }
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Endpoint(
            id = "listMqttRetained",
            summary = "List retained MQTT messages",
            description = "`page[size]` at most 100. A page can be short and still have a next one.")
    public Paging.Page<MqttRetained> list(
            @PathParam("account") String account,
            @QueryParam("topic") @Doc("A topic filter. Write `+` as `%2B` and `#` as `%23`.") String topic,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        access.require(account);
        if (topic != null && !topic.isBlank() && ("/" + topic + "/").contains("/ /")) {
            throw ProblemException.invalidQuery("topic", "has a level that is one space; in a URL, write + as %2B");
        }
        TopicFilter filter = topic == null || topic.isBlank() ? null : parsed(topic, TopicFilter::parse);
        if (new MqttStorage(jetStream, account).info(MqttStreams.RETAINED).isEmpty()) {
            return paging.page(window, List.of(), null);
        }
        StreamSubjects.Page<String> page = subjects.list(
                query(account, filter),
                window.after(),
                window.size(),
                subject -> Optional.of(subject.name())
                        .filter(name -> filter == null || filter.matches(Subjects.fromUtf8(name))));
        List<Optional<MqttRetained>> messages = Parallel.all(page.rows(), subject -> read(account, subject));
        return paging.page(window, messages.stream().flatMap(Optional::stream).toList(), page.next());
    }

    @DELETE
    @Requires(Permission.MESSAGES_WRITE)
    @Endpoint(
            id = "deleteMqttRetained",
            summary = "Remove a topic's retained message",
            description = "Subscribers are not told.",
            dryRun = true)
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @QueryParam("topic") @Doc(value = "Without wildcards.", required = true) String topic) {
        access.require(account);
        String subject = Subjects.toUtf8(parsed(topic == null ? "" : topic, MqttTopics::toSubject));
        MqttRetained message = read(account, subject).orElseThrow(ProblemException::notFound);
        ObjectNode purge = JsonNodeFactory.instance.objectNode().put("filter", subject);
        String path = MqttResource.path(account) + "/retained";
        return commands.of(() -> jetStream.call(account, "STREAM.PURGE." + MqttStreams.RETAINED, purge))
                .audited(account, "mqtt_retained.deleted", path, Map.of("name", message.topic()))
                .plan(() -> DryRun.action(Map.of("messages", "1")))
                .noContent();
    }

    private Optional<MqttRetained> read(String account, String subject) {
        return jetStream.lastMessage(account, MqttStreams.RETAINED, subject).map(MqttRetained::of);
    }

    /** The broker takes one pattern. A filter such as {@code a/#} has two, so it is narrowed by its literal beginning. */
    private static StreamSubjects.Query query(String account, TopicFilter filter) {
        String pattern =
                filter == null ? ">" : Subjects.toUtf8(filter.patterns().getLast());
        return filter == null || filter.patterns().size() == 1
                ? new StreamSubjects.Query(account, MqttStreams.RETAINED, pattern)
                : new StreamSubjects.Query(account, MqttStreams.RETAINED, ">", pattern.split("\\*", 2)[0], "");
    }

    /** The topic is not trimmed, because spaces are part of it. */
    private static <T> T parsed(String topic, Function<String, T> parser) {
        try {
            return parser.apply(topic);
        } catch (InvalidTopicException malformed) {
            throw ProblemException.invalidQuery(
                    "topic",
                    "is not valid: " + malformed.getMessage()
                            + (topic.contains(" ") ? "; in a URL, write + as %2B" : ""));
        }
    }
}
