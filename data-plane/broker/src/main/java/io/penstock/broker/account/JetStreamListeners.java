package io.penstock.broker.account;

import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.StreamSubjects;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tells JetStream of the accounts that it serves. Any thread. */
public final class JetStreamListeners {
    private final List<AccountListener> listeners = new CopyOnWriteArrayList<>();

    void add(AccountListener listener) {
        listeners.add(listener);
    }

    void remove(AccountListener listener) {
        listeners.remove(listener);
    }

    void enabled(Account account, JetStreamLimits limits) {
        for (AccountListener listener : listeners) {
            listener.accountEnabled(account.name(), account.internalClient(ConnectionKind.JETSTREAM), limits);
        }
    }

    void disabled(Account account) {
        for (AccountListener listener : listeners) {
            listener.accountDisabled(account.name());
        }
    }

    void deleted(String account) {
        listeners.forEach(listener -> listener.accountDeleted(account));
    }

    public void publishRestricted(Account account, String subject, String reply) {
        for (AccountListener listener : listeners) {
            listener.publishRestricted(account.name(), subject, reply);
        }
    }

    public void publishTooLarge(Account account, String subject, String reply, int limit) {
        for (AccountListener listener : listeners) {
            listener.publishTooLarge(account.name(), subject, reply, limit);
        }
    }

    void requestUndelivered(Account account, String subject, String reply) {
        for (AccountListener listener : listeners) {
            listener.requestUndelivered(account.name(), subject, reply);
        }
    }

    /** As {@link AccountListener#refusal}; null on a server without JetStream. */
    public byte[] refusal(String subject) {
        Iterator<AccountListener> all = listeners.iterator();
        return all.hasNext() ? all.next().refusal(subject) : null;
    }

    StreamSubjects streamFor(Account account, String subject) {
        Iterator<AccountListener> all = listeners.iterator();
        return all.hasNext() ? all.next().streamFor(account.name(), subject) : null;
    }

    /** As {@link AccountListener#hasPromotedStream}. */
    public boolean hasPromotedStream(Account account) {
        for (AccountListener listener : listeners) {
            if (listener.hasPromotedStream(account.name())) {
                return true;
            }
        }
        return false;
    }

    /** As {@link AccountListener#equivalentSubjects}. */
    public List<String> equivalentSubjects(Account account, String subject) {
        for (AccountListener listener : listeners) {
            List<String> subjects = listener.equivalentSubjects(account.name(), subject);
            if (!subjects.isEmpty()) {
                return subjects;
            }
        }
        return List.of();
    }
}
