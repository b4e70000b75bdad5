package io.penstock.jetstream.cluster.recovery;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Answers the system account's {@code $JS.API.META.RECOVER}. Owned by the control loop. */
public final class RecoveryRequests {
    private static final String SUBJECT = "$JS.API.META.RECOVER";
    private static final String TYPE = "io.nats.jetstream.api.v1.meta_recover_response";
    private static final byte[] EMPTY = {'{', '}'};

    /**
     * @param cluster if set, other regions ignore the request
     * @param lost nodes that will not return with their stores
     */
    record Body(
            @JsonProperty("cluster") String cluster,
            @JsonProperty("lost") List<String> lost,
            @JsonProperty("apply") boolean apply) {
        Body {
            cluster = Objects.requireNonNullElse(cluster, "");
            lost = Objects.requireNonNullElse(lost, List.<String>of()).stream()
                    .filter(Objects::nonNull)
                    .map(String::strip)
                    .filter(node -> !node.isEmpty())
                    .distinct()
                    .sorted()
                    .toList();
        }
    }

    private final ClusterSettings settings;
    private final MetaMachine machine;
    private final Replicas replicas;
    private final PeerRpc rpc;
    private final GroupLoop loop;
    private InternalSubscription subscription;
    private boolean applying;

    public RecoveryRequests(
            ClusterSettings settings, MetaMachine machine, Replicas replicas, PeerRpc rpc, GroupLoop loop) {
        this.settings = settings;
        this.machine = machine;
        this.replicas = replicas;
        this.rpc = rpc;
        this.loop = loop;
    }

    public void serve(InternalClient client) {
        subscription = client.subscribe(SUBJECT, Messages.onLoop(loop, (_, reply, body) -> {
            whenResponsible(() -> handle(body, answer -> {
                if (reply != null) {
                    answer.put("type", TYPE).put("server", settings.name()).put("cluster", settings.cluster());
                    client.publish(reply, null, Headers.NONE, JetStreamJson.write(answer));
                    client.flush();
                }
            }));
        }));
    }

    public void stop() {
        if (subscription != null) {
            subscription.close();
        }
    }

    /** The metadata leader answers, or else the node with the newest metadata. */
    private void whenResponsible(Runnable answer) {
        if (machine.leading()) {
            answer.run();
        } else if (machine.started() && !rpc.online(machine.leader())) {
            replicas.survey(List.of(MetaMachine.GROUP), false, survey -> {
                if (RecoveryPlan.best(survey.of(MetaMachine.GROUP)).equals(settings.name())) {
                    answer.run();
                }
            });
        }
    }

    private void handle(byte[] json, Consumer<ObjectNode> reply) {
        assert OnLoop.check(loop);
        Body body;
        try {
            body = JetStreamJson.read(json.length == 0 ? EMPTY : json, Body.class, true);
        } catch (InvalidJsonException e) {
            reply.accept(error(JsError.INVALID_JSON.of(e.getMessage())));
            return;
        }
        if (!body.cluster().isEmpty() && !body.cluster().equals(settings.cluster())) {
            return;
        }
        if (applying) {
            reply.accept(error(JsError.STREAM_GENERAL_ERROR.of("a recovery is running")));
            return;
        }
        applying = body.apply();
        new RecoveryRun(body, machine, replicas, rpc, loop, answer -> {
                    applying &= !body.apply();
                    reply.accept(answer);
                })
                .start();
    }

    static ObjectNode error(ApiError error) {
        return JetStreamJson.object().set("error", JetStreamJson.tree(error));
    }
}
