package io.penstock.controlplane.clients.broker;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Sends an archive to the node that restores it. The node gives up after 5 s without a chunk, so the newest bytes are held
 * back, and go one at a time while the writer stalls.
 */
final class RestoreUpload implements StreamBackups.Restore {
    private static final int CHUNK_BYTES = 512 << 10;
    private static final int HELD_BYTES = 1_024;
    private static final Duration CHUNK_ANSWER = Duration.ofSeconds(15);

    /** The credential of a new connection ends after ten minutes. */
    private static final Duration LONGEST_LOAD = Duration.ofMinutes(9);

    /** A pooled connection has at least a minute left. A larger archive may take longer to load, so it gets a new one. */
    private static final long QUICKLY_LOADED_BYTES = 16 << 20;

    private final NatsBroker broker;
    private final ObjectMapper json;
    private final String account;
    private final String subject;
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().factory());

    /** Guards the fields below, and keeps the chunks in order. */
    private final ReentrantLock sending = new ReentrantLock();

    private byte[] held = new byte[0];
    private long sentBytes;
    private boolean sentLately;

    /** Null until a chunk has failed. It may be lost, so nothing may follow it. */
    private RuntimeException failure;

    RestoreUpload(NatsBroker broker, ObjectMapper json, String account, String subject) {
        this.broker = broker;
        this.json = json;
        this.account = account;
        this.subject = subject;
        var _ = timer.scheduleWithFixedDelay(this::keepAlive, 1, 1, TimeUnit.SECONDS);
    }

    @Override
    public void write(byte[] piece) {
        sending.lock();
        try {
            int before = held.length;
            held = Arrays.copyOf(held, before + piece.length);
            System.arraycopy(piece, 0, held, before, piece.length);
            send(held.length - HELD_BYTES);
        } finally {
            sending.unlock();
        }
    }

    /** A failure ends the timer's task, and the next write throws it. */
    private void keepAlive() {
        sending.lock();
        try {
            if (!sentLately) {
                send(Math.min(1, held.length));
            }
            sentLately = false;
        } finally {
            sending.unlock();
        }
    }

    @Override
    public StreamInfo finish() {
        sending.lock();
        try {
            if (sentBytes > QUICKLY_LOADED_BYTES) {
                broker.release(account);
            }
            send(held.length);
            return new StreamInfo(
                    broker.withConnection(account, connection -> ask(connection, new byte[0], LONGEST_LOAD)));
        } finally {
            sending.unlock();
        }
    }

    /** Sends the first of the held bytes. */
    private void send(int count) {
        if (failure != null) {
            throw failure;
        }
        if (count <= 0) {
            return;
        }
        try {
            broker.withConnection(account, connection -> {
                long limit = connection.getMaxPayload();
                int most = limit > 0 ? (int) Math.min(CHUNK_BYTES, limit) : CHUNK_BYTES;
                for (int from = 0; from < count; from += most) {
                    ask(connection, Arrays.copyOfRange(held, from, Math.min(count, from + most)), CHUNK_ANSWER);
                }
                return null;
            });
        } catch (RuntimeException failed) {
            failure = failed;
            throw failed;
        }
        held = Arrays.copyOfRange(held, count, held.length);
        sentBytes += count;
        sentLately = true;
    }

    private JsonNode ask(Connection connection, byte[] chunk, Duration patience) {
        try {
            Message reply = connection.request(subject, chunk, patience);
            if (reply == null) {
                throw new IOException("the broker stopped answering");
            }
            JsonNode answer = json.readTree(reply.getData());
            if (answer.hasNonNull("error")) {
                throw BrokerErrors.problem(answer.get("error"));
            }
            return answer;
        } catch (IOException | IllegalStateException e) {
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The restore broke off: " + e.getMessage() + ".");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The restore was interrupted.");
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
