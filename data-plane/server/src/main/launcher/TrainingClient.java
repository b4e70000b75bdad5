import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** A blocking NATS connection for the training runs. Output is buffered until the next read. */
final class TrainingClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int BUFFER_BYTES = 32 << 10;

    /** The content is the headers and the payload. The reply subject is empty if there is none. */
    record Message(String reply, String content) {}

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private final String inbox;
    private int requests;

    /** @param login further fields of CONNECT, each with a leading comma */
    TrainingClient(int port, String login) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        in = new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES);
        out = new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES);
        inbox = "_INBOX.training" + System.nanoTime() + ".";
        readLine();
        send("CONNECT {\"verbose\":false,\"pedantic\":false,\"tls_required\":false,\"name\":\"training\","
                + "\"lang\":\"java\",\"version\":\"1\",\"protocol\":1,\"echo\":true,\"headers\":true,"
                + "\"no_responders\":true" + login + "}");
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
        while (true) {
            String[] words = readLine().split(" +");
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
