package io.penstock.benchmarks.jobs;

import io.penstock.benchmarks.client.ApiConnection;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A worker's connection that pulls one job at a time. */
final class Puller implements AutoCloseable {
    private static final long PULL_NANOS = TimeUnit.SECONDS.toNanos(2);

    record Delivery(Job job, String reply) {
        /** The first attempt is 1. An ack subject with a domain has two more tokens before the count. */
        int attempt() {
            String[] tokens = reply.split("\\.", -1);
            return Integer.parseInt(tokens[tokens.length == 9 ? 4 : 6]);
        }
    }

    private final ApiConnection connection;
    private final String inbox;

    /** Empty stands for the end of a pull. */
    private final BlockingQueue<Optional<Delivery>> heard = new LinkedBlockingQueue<>();

    Puller(JobQueue queue, int number) throws IOException {
        this.connection = queue.connect();
        this.inbox = "worker." + number;
        connection.listen(
                inbox,
                (status, reply, body) ->
                        heard.add(status == 0 ? Optional.of(new Delivery(Job.read(body), reply)) : Optional.empty()));
    }

    /** Empty if the pull ends, or is lost, without a job. */
    Optional<Delivery> next() throws IOException, InterruptedException {
        if (heard.isEmpty()) {
            connection.send(JobQueue.pull(inbox, 1, PULL_NANOS));
        }
        Optional<Delivery> next = heard.poll(2 * PULL_NANOS, TimeUnit.NANOSECONDS);
        return next == null ? Optional.empty() : next;
    }

    void answer(Delivery delivery, String word) throws IOException {
        connection.send("PUB " + delivery.reply() + " " + word.length() + "\r\n" + word + "\r\n");
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
