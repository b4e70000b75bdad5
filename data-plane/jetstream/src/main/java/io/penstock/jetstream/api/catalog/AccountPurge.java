package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.loop.Countdown;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.StreamSet;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StorageException;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code $JS.API.ACCOUNT.PURGE.<account>} on a server outside a cluster: deletes every stream of an account, also of one
 * that no longer exists. Only the system account is heard. In a cluster the metadata's leader answers instead.
 */
final class AccountPurge {
    private static final Logger LOG = LoggerFactory.getLogger(AccountPurge.class);
    private static final String PREFIX = "$JS.API.ACCOUNT.PURGE.";
    private static final String TYPE = "io.nats.jetstream.api.v1.account_purge_response";

    private final GroupHosts hosts;
    private final ChangeQueue queue;
    private final InternalClient system;

    /** @param system a client of the system account */
    AccountPurge(GroupHosts hosts, ChangeQueue queue, InternalClient system) {
        this.hosts = hosts;
        this.queue = queue;
        this.system = system;
    }

    /** Answers requests until the subscription is closed. */
    InternalSubscription serve() {
        return system.subscribe(PREFIX + "*", message -> {
            String account = Subjects.toUtf8(message.subject().substring(PREFIX.length()));
            String reply = message.reply();
            hosts.control().execute(() -> purge(hosts.control().account(account), reply));
        });
    }

    private void purge(HostedAccount account, String reply) {
        queue.add(account, () -> {
            LOG.info(
                    "purging account {}: {} streams",
                    account.name(),
                    account.context().shared().directory().size());
            AtomicReference<ApiError> failure = new AtomicReference<>();
            Countdown countdown = new Countdown(() -> hosts.control().execute(() -> {
                queue.done(account);
                answer(reply, failure.get());
            }));
            for (HostedGroup group : hosts.groups().solo().all()) {
                Runnable done = countdown.part();
                hosts.of(group)
                        .execute(() -> purge(group, account.name(), error -> {
                            failure.compareAndSet(null, error);
                            done.run();
                        }));
            }
            countdown.start();
        });
    }

    /** Deletes the account's streams in one log, on its loop. {@code done} gets an error or null, on any thread. */
    private void purge(HostedGroup group, String account, Consumer<ApiError> done) {
        List<StreamMachine> streams = group.streams().all().stream()
                .filter(stream ->
                        stream.account().equals(account) && !stream.archive().isTombstone())
                .toList();
        try {
            group.streams().discardUnopened(account);
        } catch (StorageException e) {
            done.accept(JsError.STREAM_GENERAL_ERROR.of(e.getMessage()));
            return;
        }
        deleteNext(group, streams.iterator(), done);
    }

    private void deleteNext(HostedGroup group, Iterator<StreamMachine> streams, Consumer<ApiError> done) {
        if (!streams.hasNext()) {
            // A round of checkpoints removes the files of deleted streams.
            var _ = group.checkpoint().whenComplete((durable, failure) -> done.accept(null));
            return;
        }
        StreamMachine stream = streams.next();
        group.context().propose(RecordType.STREAM_DELETE, stream.id(), StreamSet.deletionOf(stream), new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                if (result instanceof ApplyResult.Refused refused && !refused.equals(ApplyResult.GONE)) {
                    done.accept(refused.error());
                    return;
                }
                hosts.of(group).account(stream.account()).advisories().stream(
                        "DELETED", stream.config().name(), "delete");
                deleteNext(group, streams, done);
            }

            @Override
            public void unknown(Throwable cause) {
                done.accept(JsError.STREAM_GENERAL_ERROR.of(String.valueOf(cause.getMessage())));
            }
        });
    }

    private void answer(String reply, ApiError error) {
        if (reply == null) {
            return;
        }
        ObjectNode answer = JetStreamJson.object().put("type", TYPE);
        if (error == null) {
            answer.put("initiated", true);
        } else {
            answer.set("error", JetStreamJson.tree(error));
        }
        system.publish(reply, null, Headers.NONE, JetStreamJson.write(answer));
        system.flush();
    }
}
