package io.penstock.benchmarks;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A client with many requests under way. Answers are heard on the connection's thread; what that thread sends in turn
 * goes out when it has nothing left to read, so that a window of requests is one write.
 */
final class ApiConnection implements AutoCloseable {
    /** Hears the answer to a request, on the connection's thread. */
    interface Answer {
        /**
         * @param status of the headers, 503 when nobody took the request, 0 when there is none
         * @param body what was answered; null when the connection is lost
         */
        void answered(int status, byte[] body);
    }

    private static final byte[] LINE = {'\r', '\n'};
    private static final int BUFFER = 256 << 10;

    private final Socket socket;
    private final InputStream in;
    private final Thread reader;
    private final String inbox;
    private final AtomicLong next = new AtomicLong();
    private final Map<Long, Answer> waiting = new ConcurrentHashMap<>();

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

    static ApiConnection open(int port) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        ApiConnection connection = new ApiConnection(socket, "_INBOX.b" + Long.toString(System.nanoTime(), 36) + ".");
        connection.send("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"lang\":\"bench\","
                + "\"version\":\"1\",\"protocol\":1}\r\nPING\r\nSUB " + connection.inbox + "* 1\r\n");
        connection.reader.start();
        return connection;
    }

    private void send(String text) throws IOException {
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
    void request(String subject, byte[] body, Answer answer) throws IOException {
        long id = next.incrementAndGet();
        waiting.put(id, answer);
        String head = "PUB " + subject + " " + inbox + id + " " + body.length + "\r\n";
        synchronized (out) {
            out.write(head.getBytes(StandardCharsets.ISO_8859_1));
            out.write(body);
            out.write(LINE);
            flushElsewhere();
        }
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
                    }
                    at = end + LINE.length;
                }
            }
        } catch (IOException e) {
            waiting.values().forEach(answer -> answer.answered(0, null));
            waiting.clear();
        }
    }

    /** Reads in place, without strings: this client shares the cores with the servers it measures. */
    private void message(int end, boolean withHeaders) throws IOException {
        int size = (int) number(afterBlank(end));
        int headers = withHeaders ? (int) number(afterBlank(afterBlank(end) - 1)) : 0;
        long id = number(at + (withHeaders ? "HMSG " : "MSG ").length() + inbox.length());
        at = end + LINE.length;
        while (filled - at < size + LINE.length) {
            fill();
        }
        Answer answer = waiting.remove(id);
        int status = headers >= 12 && input[at + 8] == ' ' ? (int) number(at + 9) : 0;
        byte[] body = Arrays.copyOfRange(input, at + headers, at + size);
        at += size + LINE.length;
        if (answer != null) {
            answer.answered(status, body);
        }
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
        synchronized (out) {
            out.flush();
        }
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
