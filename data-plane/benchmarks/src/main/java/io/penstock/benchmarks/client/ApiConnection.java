package io.penstock.benchmarks.client;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client with many requests under way. Answers are heard on the connection's thread; what that thread sends in turn
 * goes out when it has nothing left to read, so that a window of requests is one write.
 */
public final class ApiConnection implements AutoCloseable {
    /** Hears the answer to a request, on the connection's thread. */
    public interface Answer {
        /**
         * @param status of the headers, 503 when nobody took the request, 0 when there is none
         * @param body what was answered, or the status line if there is a status; null when the connection is lost
         */
        void answered(int status, byte[] body);
    }

    /** Receives the messages that answer no request, on the connection's thread. */
    public interface Listener {
        /**
         * @param reply the reply subject, or empty
         * @param body valid only during the call; the status line if there is a status
         */
        void received(int status, String reply, ByteBuffer body) throws IOException;
    }

    private static final byte[] LINE = {'\r', '\n'};
    private static final long PONG_SECONDS = 60;
    private static final int BUFFER = 256 << 10;

    private final Socket socket;
    private final InputStream in;
    private final Thread reader;
    private final String inbox;
    private final AtomicLong next = new AtomicLong();
    private final Map<Long, Answer> waiting = new ConcurrentHashMap<>();

    private final AtomicLong deliveries = new AtomicLong();

    /** True for each PONG, false once the connection is lost. */
    private final BlockingQueue<Boolean> pongs = new LinkedBlockingQueue<>();

    private volatile Listener listener;
    private volatile boolean lost;
    private volatile String error = "";

    /** What was read is {@code input} up to {@code filled}, and used up to {@code at}; the connection's thread. */
    private byte[] input = new byte[BUFFER];

    private int at;
    private int filled;

    /** Guarded by itself. */
    private final OutputStream out;

    private ApiConnection(Socket socket, String inbox) throws IOException {
        this.socket = socket;
        this.inbox = inbox;
        this.in = socket.getInputStream();
        this.out = new BufferedOutputStream(socket.getOutputStream(), BUFFER);
        this.reader = new Thread(this::read, "api-connection");
        reader.setDaemon(true);
    }

    public static ApiConnection open(int port) throws IOException {
        return open(port, "");
    }

    /** @param user also the password; empty for none */
    public static ApiConnection open(int port, String user) throws IOException {
        String credentials = user.isEmpty() ? "" : "\"user\":\"" + user + "\",\"pass\":\"" + user + "\",";
        return logIn(port, credentials);
    }

    public static ApiConnection openWithBearerToken(int port, String jwt) throws IOException {
        return logIn(port, "\"jwt\":\"" + jwt + "\",");
    }

    private static ApiConnection logIn(int port, String credentials) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        ApiConnection connection = new ApiConnection(socket, "_INBOX.b" + Long.toString(System.nanoTime(), 36) + ".");
        connection.send("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"lang\":\"bench\","
                + credentials + "\"version\":\"1\",\"protocol\":1}\r\nSUB " + connection.inbox + "* 1\r\n");
        connection.reader.start();
        return connection;
    }

    /** Subscribes the connection's only listener. The subject must not start with an underscore. */
    public void listen(String subject, Listener listener) throws IOException {
        this.listener = listener;
        send("SUB " + subject + " 2\r\n");
    }

    /** Buffers protocol bytes until the next {@link #flush}. */
    public void write(byte[]... parts) throws IOException {
        synchronized (out) {
            for (byte[] part : parts) {
                out.write(part);
            }
        }
    }

    public void flush() throws IOException {
        synchronized (out) {
            out.flush();
        }
    }

    /** Sends protocol lines. */
    public void send(String text) throws IOException {
        synchronized (out) {
            out.write(text.getBytes(StandardCharsets.ISO_8859_1));
            flushElsewhere();
        }
    }

    private void flushElsewhere() throws IOException {
        if (Thread.currentThread() != reader) {
            out.flush();
        }
    }

    /** Sends a request; the answer is told at most once. */
    public void request(String subject, byte[] body, Answer answer) throws IOException {
        request(subject, "", body, answer);
    }

    /** @param header one line, or empty */
    public void request(String subject, String header, byte[] body, Answer answer) throws IOException {
        long id = next.incrementAndGet();
        waiting.put(id, answer);
        String head = header.isEmpty()
                ? "PUB " + subject + " " + inbox + id + " " + body.length + "\r\n"
                : withHeaders(subject + " " + inbox + id, "NATS/1.0\r\n" + header + "\r\n\r\n", body.length);
        try {
            synchronized (out) {
                out.write(head.getBytes(StandardCharsets.ISO_8859_1));
                out.write(body);
                out.write(LINE);
                flushElsewhere();
            }
            if (lost) {
                throw new EOFException("the connection is closed " + error);
            }
        } catch (IOException e) {
            // Otherwise the connection's thread has reported the loss already.
            if (waiting.remove(id) != null) {
                throw e;
            }
        }
    }

    private static String withHeaders(String subjects, String headers, int bodyLength) {
        return "HPUB " + subjects + " " + headers.length() + " " + (headers.length() + bodyLength) + "\r\n" + headers;
    }

    /** Sends protocol lines and waits until the server has taken them; false when it has closed the connection. */
    public boolean sendAndWait(String lines) throws IOException, InterruptedException {
        if (lost) {
            return false;
        }
        try {
            send(lines + "PING\r\n");
        } catch (IOException e) {
            // What the server said before it closed is still to be read.
            reader.join(TimeUnit.SECONDS.toMillis(PONG_SECONDS));
            return false;
        }
        Boolean pong = pongs.poll(PONG_SECONDS, TimeUnit.SECONDS);
        if (pong == null) {
            throw new IOException("no PONG in " + PONG_SECONDS + " s");
        }
        return pong;
    }

    public boolean isLost() {
        return lost;
    }

    /** The first -ERR line of the server; empty while there is none. */
    public String error() {
        return error;
    }

    /** Messages that were no answer to a request, such as those of a consumer. */
    public long deliveries() {
        return deliveries.get();
    }

    private void read() {
        try {
            while (true) {
                int end = line();
                if (begins("MSG ")) {
                    message(end, false);
                } else if (begins("HMSG ")) {
                    message(end, true);
                } else {
                    if (begins("PING")) {
                        send("PONG\r\n");
                    } else if (begins("PONG")) {
                        pongs.add(true);
                    } else if (begins("-ERR") && error.isEmpty()) {
                        error = new String(input, at, end - at, StandardCharsets.UTF_8);
                    }
                    at = end + LINE.length;
                }
            }
        } catch (IOException e) {
            lost = true;
            pongs.add(false);
            for (Long id : List.copyOf(waiting.keySet())) {
                Answer answer = waiting.remove(id);
                if (answer != null) {
                    answer.answered(0, null);
                }
            }
        }
    }

    /** Reads in place, without strings: this client shares the cores with the servers it measures. */
    private void message(int end, boolean withHeaders) throws IOException {
        int size = (int) number(afterBlank(end));
        int headers = withHeaders ? (int) number(afterBlank(afterBlank(end) - 1)) : 0;
        int subject = at + (withHeaders ? "HMSG " : "MSG ").length();
        long id = input[subject] == '_' ? number(subject + inbox.length()) : 0;
        Listener receiver = id == 0 ? listener : null;
        String reply = receiver == null ? "" : reply(subject, withHeaders ? afterBlank(end) - 1 : end);
        at = end + LINE.length;
        while (filled - at < size + LINE.length) {
            fill();
        }
        Answer answer = waiting.remove(id);
        int status = headers >= 12 && input[at + 8] == ' ' ? (int) number(at + 9) : 0;
        int start = at;
        at += size + LINE.length;
        if (answer != null) {
            answer.answered(
                    status, status == 0 ? Arrays.copyOfRange(input, start + headers, start + size) : firstLine(start));
        } else if (receiver != null) {
            receiver.received(
                    status,
                    reply,
                    status == 0
                            ? ByteBuffer.wrap(input, start + headers, size - headers)
                            : ByteBuffer.wrap(firstLine(start)));
        } else if (id == 0) {
            deliveries.incrementAndGet();
        }
    }

    /** The field before the first size is the reply subject, unless it directly follows the subject. */
    private String reply(int subject, int sizeEnd) {
        int end = afterBlank(sizeEnd) - 1;
        int start = afterBlank(end);
        return afterBlank(start - 1) == subject
                ? ""
                : new String(input, start, end - start, StandardCharsets.ISO_8859_1);
    }

    private byte[] firstLine(int start) {
        int end = start;
        while (input[end] != '\r') {
            end++;
        }
        return Arrays.copyOfRange(input, start, end);
    }

    /** Where the field begins that ends here. */
    private int afterBlank(int end) {
        int start = end;
        while (input[start - 1] != ' ') {
            start--;
        }
        return start;
    }

    private long number(int from) {
        long number = 0;
        for (int i = from; input[i] >= '0' && input[i] <= '9'; i++) {
            number = number * 10 + (input[i] - '0');
        }
        return number;
    }

    private boolean begins(String word) {
        for (int i = 0; i < word.length(); i++) {
            if (input[at + i] != word.charAt(i)) {
                return false;
            }
        }
        return true;
    }

    /** Waits for a whole line; answers where its text ends. */
    private int line() throws IOException {
        for (int length = 0; ; length++) {
            while (at + length >= filled) {
                fill();
            }
            if (input[at + length] == '\n') {
                return at + length - 1;
            }
        }
    }

    /** Sends what waits, and reads more behind what is not used yet. */
    private void fill() throws IOException {
        flush();
        System.arraycopy(input, at, input, 0, filled - at);
        filled -= at;
        at = 0;
        if (filled == input.length) {
            input = Arrays.copyOf(input, 2 * input.length);
        }
        int read = in.read(input, filled, input.length - filled);
        if (read < 0) {
            throw new EOFException();
        }
        filled += read;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
