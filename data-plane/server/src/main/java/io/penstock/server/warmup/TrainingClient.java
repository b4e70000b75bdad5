package io.penstock.server.warmup;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A blocking NATS connection for the training runs. Output is buffered until the next read. */
final class TrainingClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int BUFFER_BYTES = 32 << 10;
    private static final String HOST = "127.0.0.1";
    private static final Pattern NONCE = Pattern.compile("\"nonce\":\"([^\"]+)");

    /** The content is the headers and the payload. The reply subject is empty if there is none. */
    record Message(String reply, String content) {}

    private final Runnable beforeRead;
    private final String inbox = "_INBOX.training" + System.nanoTime() + ".";
    private Socket socket;
    private InputStream in;
    private OutputStream out;
    private int requests;

    TrainingClient(TrainingEndpoint endpoint) throws IOException {
        beforeRead = endpoint.beforeRead();
        use(new Socket(InetAddress.ofLiteral(HOST), endpoint.port()));
        try {
            logIn(endpoint);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private void use(Socket next) throws IOException {
        socket = next;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
    }

    private void logIn(TrainingEndpoint endpoint) throws IOException {
        Matcher nonce = NONCE.matcher(readLine());
        if (endpoint.tls() != null) {
            use(endpoint.tls().createSocket(socket, HOST, endpoint.port(), true));
        }
        send("CONNECT {\"verbose\":false,\"pedantic\":false,\"tls_required\":false,\"name\":\"training\","
                + "\"lang\":\"java\",\"version\":\"1\",\"protocol\":1,\"echo\":true,\"headers\":true,"
                + "\"no_responders\":true" + endpoint.login().apply(nonce.find() ? nonce.group(1) : "") + "}");
        send("SUB " + inbox + "* 0");
        ping();
    }

    String newInbox() {
        return inbox + requests++;
    }

    void send(String line) throws IOException {
        out.write(line.getBytes(StandardCharsets.ISO_8859_1));
        out.write('\r');
        out.write('\n');
    }

    /** The reply subject and the header may be empty. */
    void publish(String subject, String reply, String header, String payload) throws IOException {
        String target = reply.isEmpty() ? subject : subject + " " + reply;
        if (header.isEmpty()) {
            send("PUB " + target + " " + payload.length());
            send(payload);
        } else {
            String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
            send("HPUB " + target + " " + block.length() + " " + (block.length() + payload.length()));
            send(block + payload);
        }
    }

    String request(String subject, String payload) throws IOException {
        publish(subject, newInbox(), "", payload);
        return answer();
    }

    /** Reads the next message, and fails if it is an error. */
    String answer() throws IOException {
        String answer = next().content();
        if (answer.startsWith("NATS/1.0 503") || answer.contains("\"error\"")) {
            throw new IOException("the server answered " + answer);
        }
        return answer;
    }

    Message next() throws IOException {
        beforeRead.run();
        while (true) {
            String[] words = readLine().replace("  ", " ").split(" ", -1);
            if (words[0].endsWith("MSG")) {
                byte[] content = in.readNBytes(Integer.parseInt(words[words.length - 1]) + 2);
                boolean hasReply = words.length == (words[0].equals("MSG") ? 5 : 6);
                return new Message(hasReply ? words[3] : "", new String(content, StandardCharsets.ISO_8859_1));
            }
        }
    }

    /** Waits until the server has read everything, and drops the messages that arrive meanwhile. */
    void ping() throws IOException {
        send("PING");
        String line;
        do {
            line = readLine();
        } while (!line.equals("PONG"));
    }

    private String readLine() throws IOException {
        out.flush();
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("the server closed the connection");
            }
            line.append((char) next);
        }
        String text = line.toString().strip();
        if (text.equals("PING")) {
            send("PONG");
        }
        return text;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
