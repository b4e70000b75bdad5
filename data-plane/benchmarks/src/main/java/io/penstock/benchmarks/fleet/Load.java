package io.penstock.benchmarks.fleet;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;

/**
 * A publisher and a worker for each tenant. One thread publishes on a fixed schedule, because a selector's time-out is
 * too coarse for that; another reads and reconnects. This object's lock guards the clients.
 */
final class Load implements AutoCloseable {
    static final String STREAM = "ORDERS";
    static final String SUBJECT = "orders";
    static final String CONSUMER = "worker";

    private static final int MESSAGE_BYTES = 1024;
    private static final int CONNECTING_AT_ONCE = 100;
    private static final long LOGIN_SECONDS = 60;
    private static final long MAINTAIN_MILLIS = 100;
    private static final long SECOND_NANOS = 1_000_000_000L;

    private final Selector selector = Selector.open();
    private final byte[] input = new byte[64 << 10];
    private final List<Client> clients = new ArrayList<>();
    private final List<Publisher> publishers = new ArrayList<>();
    private final Thread reader = Thread.ofPlatform().name("reader").daemon().unstarted(this::read);
    private final Thread sender = Thread.ofPlatform().name("sender").daemon().unstarted(this::publish);
    private final Outcomes outcomes;

    /** When the first message is due. */
    private volatile long begin = System.nanoTime();

    private volatile int sent;
    private volatile boolean stopped;
    private volatile boolean closed;
    private volatile Throwable failure;

    /** @param rate messages a second, for all tenants together */
    Load(int rate) throws IOException {
        outcomes = new Outcomes(rate);
        reader.setUncaughtExceptionHandler((_, e) -> failure = e);
        sender.setUncaughtExceptionHandler((_, e) -> failure = e);
    }

    /**
     * Connects all clients and begins to publish. A third of the publishers and of the workers are on their stream's
     * leader, but not those of the first tenant.
     *
     * @param users for each tenant, a user name that is also its password
     * @param leaders for each tenant, the index of its stream's leader in {@code ports}
     */
    void start(List<Integer> ports, List<String> users, List<Integer> leaders) throws IOException {
        reader.start();
        for (int i = 0; i < leaders.size(); i++) {
            // Otherwise the pulls of all tenants would expire at the same moment, again and again.
            long firstExpiry = Worker.EXPIRY_NANOS - (Worker.EXPIRY_NANOS - SECOND_NANOS) * i / leaders.size();
            int follower = leaders.get(i) + 1;
            synchronized (this) {
                publishers.add(new Publisher(users.get(i), ports, follower + i, outcomes));
                clients.add(publishers.getLast());
                clients.add(new Worker(users.get(i), ports, follower + i + i / ports.size(), outcomes, firstExpiry));
            }
            if ((i + 1) % CONNECTING_AT_ONCE == 0 || i + 1 == leaders.size()) {
                awaitLogins();
            }
        }
        System.gc();
        begin = System.nanoTime();
        sender.start();
    }

    private void awaitLogins() throws IOException {
        long until = System.nanoTime() + LOGIN_SECONDS * SECOND_NANOS;
        for (Client client : clients) {
            while (!loggedIn(client, until)) {
                requireRunning();
                LockSupport.parkNanos(SECOND_NANOS / 100);
            }
        }
    }

    private synchronized boolean loggedIn(Client client, long until) throws IOException {
        if (!client.loggedIn() && System.nanoTime() > until) {
            throw new IOException("a client could not log in within " + LOGIN_SECONDS + " s; " + client.error());
        }
        return client.loggedIn();
    }

    private void publish() {
        Random random = new Random(1);
        byte[] body = new byte[MESSAGE_BYTES];
        int number = 0;
        while (!stopped) {
            long early = outcomes.due(number) - now();
            if (early > 0) {
                LockSupport.parkNanos(early);
                continue;
            }
            synchronized (this) {
                publishers.get(random.nextInt(publishers.size())).publish(number, body);
            }
            sent = ++number;
            random.nextBytes(body);
        }
    }

    private void read() {
        long maintained = System.nanoTime();
        try {
            while (!closed) {
                selector.select(this::selected, MAINTAIN_MILLIS);
                if (System.nanoTime() - maintained >= MAINTAIN_MILLIS * 1_000_000) {
                    maintained = System.nanoTime();
                    maintain();
                }
            }
        } catch (IOException e) {
            failure = e;
        }
    }

    private synchronized void selected(SelectionKey key) {
        if (key.isValid()) {
            ((Client) key.attachment()).selected(input, now());
        }
    }

    private synchronized void maintain() throws IOException {
        long nanoTime = System.nanoTime();
        for (Client client : clients) {
            client.maintain(selector, nanoTime);
        }
    }

    /** The time of {@link Outcomes}. */
    long now() {
        return System.nanoTime() - begin;
    }

    Outcomes outcomes() {
        return outcomes;
    }

    /** The number of the next message. */
    int sent() {
        return sent;
    }

    /** Throws what has ended one of the threads. */
    void requireRunning() throws IOException {
        if (failure != null) {
            throw new IOException("the load generator failed: " + failure, failure);
        }
    }

    /** Stops publishing; the workers go on. */
    void stop() throws InterruptedException {
        stopped = true;
        sender.join();
    }

    @Override
    public void close() throws IOException {
        stopped = true;
        closed = true;
        // Waits for a selection to end, so it must not hold the lock.
        selector.close();
        synchronized (this) {
            clients.forEach(Client::close);
        }
    }
}
