package io.penstock.jetstream.account;

import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.protocol.Subjects;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a stream or a consumer listens to. Owned by the loop. */
public final class Interest {
    private final AccountContext account;
    private final Map<String, InternalSubscription> subscriptions = new TreeMap<>();

    /** Empty for plain subscriptions. */
    private final String queue;

    public Interest(AccountContext account) {
        this(account, "");
    }

    /** @param queue the queue group to listen in; empty for none */
    public Interest(AccountContext account, String queue) {
        this.account = account;
        this.queue = queue;
    }

    /** Listens to these subjects and to no others. What is old ends first: no message is heard twice. */
    public void only(Map<String, InternalHandler> wanted) {
        subscriptions.entrySet().removeIf(e -> {
            if (wanted.containsKey(e.getKey())) {
                return false;
            }
            e.getValue().close();
            return true;
        });
        wanted.forEach((subject, handler) -> subscriptions.computeIfAbsent(subject, s -> subscribe(s, handler)));
    }

    private InternalSubscription subscribe(String subject, InternalHandler handler) {
        return queue.isEmpty()
                ? account.client().subscribe(subject, handler)
                : account.client().subscribeQueue(subject, queue, handler);
    }

    /** Whether a subject is among those a stream takes. */
    public static boolean covers(List<String> subjects, String subject) {
        return subjects.stream().anyMatch(pattern -> Subjects.matches(Subjects.fromUtf8(pattern), subject));
    }

    public void none() {
        only(Map.of());
    }
}
