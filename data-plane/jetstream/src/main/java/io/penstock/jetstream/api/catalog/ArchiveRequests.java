package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.archive.ArchiveJobs;
import io.penstock.jetstream.archive.LostObject;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.archive.GuardedObjects;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The system account's requests under {@code $JS.API.ARCHIVE}. Every node with an archive hears them. */
public final class ArchiveRequests {
    private static final String PREFIX = "$JS.API.ARCHIVE.";

    /** Others answer this request. Here it only ends the grace period of the account's deleted streams. */
    private static final String PURGE = "$JS.API.ACCOUNT.PURGE.";

    /** Folders in one reply. */
    private static final int MAX_LISTED = 1000;

    /** @param after lists only the folders that sort after this one */
    private record Body(
            @JsonProperty("object") String object,
            @JsonProperty("after") String after) {
        Body {
            object = object == null ? "" : object;
            after = after == null ? "" : after;
        }
    }

    /** @param incomplete whether a stream cannot be opened, so that any other folder may be its archive */
    private record Known(Map<String, ObjectNode> byFolder, boolean incomplete) {}

    private final GroupHosts hosts;
    private final InternalClient system;

    private ArchiveRequests(GroupHosts hosts, InternalClient system) {
        this.hosts = hosts;
        this.system = system;
    }

    /** Answers requests until the subscription is closed. Any thread. */
    public static InternalSubscription serve(GroupHosts hosts, InternalClient system) {
        if (hosts.control().options().archive() == null) {
            return () -> {};
        }
        ArchiveRequests requests = new ArchiveRequests(hosts, system);
        InternalSubscription purges = system.subscribe(
                PURGE + "*",
                message -> hosts.archiveJobs()
                        .purged(
                                Subjects.toUtf8(message.subject().substring(PURGE.length())),
                                hosts.control().loop().now()));
        InternalSubscription own =
                system.subscribe(PREFIX + "*", Messages.onLoop(hosts.control()::execute, requests::handle));
        return () -> {
            purges.close();
            own.close();
        };
    }

    private void handle(String subject, String reply, byte[] json) {
        assert OnLoop.check(hosts.control().loop());
        String action = subject.substring(PREFIX.length());
        try {
            Body body = json.length == 0 ? new Body("", "") : JetStreamJson.read(json, Body.class, true);
            if (action.equals("LIST")) {
                list(body.after(), reply);
            } else if (action.equals("LOSE") && body.object().contains("/")) {
                hosts.forEach(host -> host.groups().forEach(group -> lose(group, body.object(), reply)));
            } else {
                refuse(reply, "use " + PREFIX + "LIST, or " + PREFIX + "LOSE with {\"object\":\"folder/name\"}");
            }
        } catch (InvalidJsonException e) {
            refuse(reply, "invalid JSON: " + e.getMessage());
        }
    }

    /** Only the leader of the object's stream answers. */
    private void lose(HostedGroup group, String object, String reply) {
        for (StreamMachine stream : group.streams().all()) {
            if (group.leading()
                    && stream.archive().exists()
                    && object.startsWith(stream.archive().folder())) {
                var _ = LostObject.declare(group.context(), stream, object).whenComplete((lost, failure) -> {
                    if (failure == null) {
                        answer(reply, describe(stream).put("lost", lost));
                    } else {
                        refuse(reply, failure.getMessage());
                    }
                });
            }
        }
    }

    /** The store is listed before the streams, so that an archive which begins meanwhile is not reported as unknown. */
    private void list(String after, String reply) {
        hosts.control().context().remote(() -> folders(after), (folders, failure) -> {
            if (failure == null) {
                var _ = hosts.ask(this::archives).thenAccept(known -> answer(reply, page(after, folders, known)));
            } else {
                refuse(reply, failure.getMessage());
            }
        });
    }

    private List<String> folders(String after) {
        try {
            return hosts.control().options().archive().objects().list("").stream()
                    .filter(name -> name.compareTo(after) > 0)
                    .filter(name -> !name.equals("restore/") && !name.equals(GuardedObjects.MARKERS))
                    .limit(MAX_LISTED)
                    .toList();
        } catch (IOException e) {
            throw new IllegalStateException("the object store cannot be listed: " + e.getMessage(), e);
        }
    }

    private Known archives(GroupHost host) {
        Map<String, ObjectNode> byFolder = new HashMap<>();
        host.groups().stream()
                .flatMap(group -> group.streams().all().stream())
                .filter(stream -> stream.archive().exists())
                .forEach(stream -> byFolder.put(stream.archive().folder(), describe(stream)));
        boolean incomplete = host.groups().stream()
                .map(HostedGroup::streams)
                .anyMatch(streams -> streams.incomplete() || !streams.unopened().isEmpty());
        return new Known(byFolder, incomplete);
    }

    private static ObjectNode page(String after, List<String> listed, List<Known> byLoop) {
        Map<String, ObjectNode> known = new HashMap<>();
        byLoop.forEach(loop -> known.putAll(loop.byFolder()));
        // A folder whose objects are all missing is not listed.
        Stream<String> used = known.keySet().stream()
                .filter(folder -> folder.compareTo(after) > 0
                        && known.get(folder).get("objects").asInt() > 0);
        List<String> folders = Stream.concat(listed.stream(), used)
                .distinct()
                .sorted()
                .limit(MAX_LISTED)
                .toList();
        boolean incomplete = byLoop.stream().anyMatch(Known::incomplete);
        ObjectNode page = JetStreamJson.object().put("incomplete", incomplete);
        ArrayNode archives = page.putArray("archives");
        ArrayNode unknown = page.putArray("unknown");
        for (String folder : folders) {
            if (known.containsKey(folder)) {
                archives.add(known.get(folder));
            } else if (!incomplete) {
                unknown.add(folder);
            }
        }
        return folders.size() == MAX_LISTED ? page.put("next", folders.getLast()) : page;
    }

    private ObjectNode describe(StreamMachine stream) {
        ObjectNode entry = JetStreamJson.object()
                .put("folder", stream.archive().folder())
                .put("account", stream.account())
                .put("stream", stream.config().name())
                .put("objects", stream.archive().objects().size())
                .put("bytes", stream.archivedBytes());
        ArchiveJobs.Missing missing = hosts.archiveJobs().missing(stream);
        if (missing.count() > 0) {
            missing.names().forEach(entry.put("missing", missing.count()).putArray("missing_objects")::add);
        }
        return entry;
    }

    private void refuse(String reply, String reason) {
        answer(reply, JetStreamJson.object().set("error", JetStreamJson.tree(JsError.STREAM_GENERAL_ERROR.of(reason))));
    }

    private void answer(String reply, ObjectNode answer) {
        if (reply != null) {
            answer.put("server", hosts.control().options().serverName());
            hosts.control().execute(() -> {
                system.publish(reply, null, Headers.NONE, JetStreamJson.write(answer));
                system.flush();
            });
        }
    }
}
