package io.penstock.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttSubscriptionOption;
import io.netty.handler.codec.mqtt.MqttTopicSubscription;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.transport.ErrorText;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** Handles SUBSCRIBE and UNSUBSCRIBE, one at a time, and keeps the stored session in step. On the connection's loop. */
final class SubscriptionRequests {
    /** More than a session can hold, so that a client still learns which filters were too many. */
    static final int MAX_FILTERS_PER_PACKET = 2 * TopicSubscription.MAX_PER_SESSION;

    private static final short NO_SUBSCRIPTION_EXISTED = 0x11;

    /** @param before the subscription that it replaces, or null */
    private record Granted(int index, TopicSubscription subscription, TopicSubscription before, boolean replays) {}

    private final AttachedClient client;
    private final SubscriptionTable table;
    private final SubscriptionChanges changes;
    private final WaitingMessages waitingLive;
    private final RetainedReplay replay;

    SubscriptionRequests(
            AttachedClient client,
            SubscriptionTable table,
            SubscriptionChanges changes,
            WaitingMessages waitingLive,
            RetainedReplay replay) {
        this.client = client;
        this.table = table;
        this.changes = changes;
        this.waitingLive = waitingLive;
        this.replay = replay;
    }

    /** Puts stored subscriptions into force as far as the present user may have them. */
    void restore(List<TopicSubscription> stored) {
        putAll(stored, UnaryOperator.identity());
    }

    /** Puts the table's subscriptions into force again, after a change of permissions. */
    void restore() {
        // A request may change the table between two turns.
        putAll(table.all(), earlier -> {
            SubscriptionTable.Entry entry = table.find(earlier.filter());
            return entry == null ? null : entry.subscription();
        });
    }

    /** @param present gives a subscription as it is in its turn, or null if it is gone */
    private void putAll(List<TopicSubscription> subscriptions, UnaryOperator<TopicSubscription> present) {
        List<String> refused = new ArrayList<>();
        client.events().inTurns(subscriptions.iterator(), each -> put(present.apply(each), refused), () -> {
            if (!refused.isEmpty()) {
                client.session().unsubscribe(refused, client.events().callback(this::closeIfFailed));
            }
        });
    }

    private void put(TopicSubscription subscription, List<String> refused) {
        if (subscription != null
                && table.put(subscription) != null
                && TopicFilter.parse(subscription.filter()).isShared()) {
            // A member that cannot receive would take messages away from the rest of its group.
            table.remove(subscription.filter());
            refused.add(subscription.filter());
        }
    }

    void check(MqttSubscribeMessage packet) {
        checkCount(packet.payload().topicSubscriptions().size());
        PacketException.require(identifier(packet, -1) != 0, "a subscription identifier cannot be 0");
        for (MqttTopicSubscription asked : packet.payload().topicSubscriptions()) {
            MqttSubscriptionOption option = asked.option();
            PacketException.require(
                    client.terms().version5() || option.equals(MqttSubscriptionOption.onlyFromQos(option.qos())),
                    "subscription options need MQTT 5");
            PacketException.require(
                    !option.isNoLocal() || !asked.topicFilter().startsWith("$share/"),
                    "a shared subscription cannot have No Local");
        }
    }

    static void checkCount(int filters) {
        PacketException.require(filters > 0, "the packet has no topic filter");
        if (filters > MAX_FILTERS_PER_PACKET) {
            throw new PacketException(
                    Reason.QUOTA_EXCEEDED, "a packet can have at most " + MAX_FILTERS_PER_PACKET + " topic filters");
        }
    }

    private static int identifier(MqttSubscribeMessage packet, int absent) {
        return (int) PacketCodec.number(
                packet.idAndPropertiesVariableHeader().properties(), MqttProperties.SUBSCRIPTION_IDENTIFIER, absent);
    }

    void subscribe(MqttSubscribeMessage packet, Runnable done) {
        List<MqttTopicSubscription> asked = packet.payload().topicSubscriptions();
        int[] codes = new int[asked.size()];
        List<Granted> granted = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        Consumer<Integer> grantOne = i -> {
            Refusal refusal = grant(i, asked.get(i), identifier(packet, 0), granted);
            codes[i] = refusal == null ? granted.getLast().subscription.qos() : refusal.reason().code;
            if (refusal != null) {
                problems.add(refusal.text());
            }
        };
        Runnable answer = () -> {
            client.connection()
                    .send(client.codec()
                            .suback(
                                    packet.variableHeader().messageId(),
                                    codes,
                                    problems.isEmpty() ? null : problems.getFirst()));
            done.run();
        };
        Consumer<Result<Long>> stored = result -> {
            if (result instanceof Result.Failed<Long> failed) {
                takeBack(granted, codes, Refusal.of(failed), () -> {
                    settle(result);
                    problems.add(failed.reason());
                    answer.run();
                });
            } else {
                settle(result);
                replay.start(
                        granted.stream()
                                .filter(Granted::replays)
                                .map(Granted::subscription)
                                .toList(),
                        answer);
            }
        };
        client.events().inTurns(IntStream.range(0, codes.length).iterator(), grantOne, () -> store(granted, stored));
    }

    private void store(List<Granted> granted, Consumer<Result<Long>> stored) {
        if (granted.isEmpty()) {
            stored.accept(new Result.Done<>(0L));
        } else {
            client.session()
                    .subscribe(
                            granted.stream().map(Granted::subscription).toList(),
                            client.events().callback(stored));
        }
    }

    /** Adds the subscription to the table and to {@code granted}, or returns why not. */
    private Refusal grant(int index, MqttTopicSubscription asked, int identifier, List<Granted> granted) {
        boolean shared;
        try {
            shared = TopicFilter.parse(asked.topicFilter()).isShared();
        } catch (InvalidTopicException e) {
            client.connection().refuse("Invalid MQTT Topic Filter: " + e.getMessage());
            return new Refusal(Reason.FILTER_INVALID, e.getMessage());
        }
        SubscriptionTable.Entry before = table.find(asked.topicFilter());
        if (before == null && table.count() >= TopicSubscription.MAX_PER_SESSION) {
            client.connection().refuse(ErrorText.SUBSCRIPTIONS);
            return new Refusal(
                    Reason.QUOTA_EXCEEDED,
                    "a session can have at most " + TopicSubscription.MAX_PER_SESSION + " subscriptions");
        }
        MqttSubscriptionOption option = asked.option();
        int qos = Math.min(option.qos().value(), shared || client.options().downgradeQos2Subscribe() ? 1 : 2);
        boolean replays = switch (option.retainHandling()) {
            case SEND_AT_SUBSCRIBE -> !shared;
            case SEND_AT_SUBSCRIBE_IF_NOT_YET_EXISTS -> !shared && before == null;
            case DONT_SEND_AT_SUBSCRIBE -> false;
        };
        boolean bridged = client.terms().bridge() && !shared;
        TopicSubscription subscription = new TopicSubscription(
                asked.topicFilter(),
                qos,
                bridged || option.isNoLocal(),
                bridged || option.isRetainAsPublished(),
                identifier);
        Granted change = new Granted(index, subscription, before == null ? null : before.subscription(), replays);
        boolean remembered = changes.begin(subscription.filter(), change.before, qos);
        Refusal refusal = table.put(subscription);
        if (refusal == null) {
            granted.add(change);
        } else {
            undo(change);
        }
        // A new filter that overlaps no other has no earlier messages to receive.
        if (remembered
                && (refusal != null
                        || (before == null && !table.find(subscription.filter()).overlaps()))) {
            changes.cancel();
        }
        return refusal;
    }

    /** Decides the messages that waited for the session's answer. Without a sequence, the client may get them twice. */
    private void settle(Result<Long> result) {
        long from = result instanceof Result.Done<Long> done ? done.value() : 0;
        boolean pending = changes.isPending();
        changes.settle(from);
        waitingLive.release(pending && from == 0 && result instanceof Result.Done<Long>);
    }

    private void takeBack(List<Granted> granted, int[] codes, Refusal refusal, Runnable done) {
        if (refusal.isUncertain()) {
            client.closer().accept(refusal);
            done.run();
            return;
        }
        granted.forEach(change -> codes[change.index] = refusal.reason().code);
        client.events().inTurns(granted.reversed().iterator(), this::undo, done);
    }

    private void undo(Granted change) {
        if (change.before == null) {
            table.remove(change.subscription.filter());
        } else {
            table.put(change.before);
        }
    }

    /** {@code done} gets a reason code for each filter. */
    void unsubscribe(List<String> filters, Consumer<short[]> done) {
        short[] codes = new short[filters.size()];
        List<String> removed = new ArrayList<>();
        Consumer<Integer> removeOne = i -> {
            SubscriptionTable.Entry entry = table.find(filters.get(i));
            if (entry != null) {
                if (entry.overlaps()) {
                    changes.begin(filters.get(i), entry.subscription(), 0);
                }
                table.remove(filters.get(i));
                removed.add(filters.get(i));
                replay.cancel(filters.get(i));
            } else {
                codes[i] = NO_SUBSCRIPTION_EXISTED;
            }
        };
        client.events()
                .inTurns(
                        IntStream.range(0, codes.length).iterator(),
                        removeOne,
                        () -> storeRemoval(removed, () -> done.accept(codes)));
    }

    private void storeRemoval(List<String> removed, Runnable done) {
        if (removed.isEmpty()) {
            done.run();
            return;
        }
        client.session().unsubscribe(removed, client.events().callback(result -> {
            closeIfFailed(result);
            if (result instanceof Result.Done<Long>) {
                settle(result);
                done.run();
            }
        }));
    }

    private void closeIfFailed(Result<Long> result) {
        if (result instanceof Result.Failed<Long> failed) {
            client.closer().accept(Refusal.of(failed));
        }
    }
}
