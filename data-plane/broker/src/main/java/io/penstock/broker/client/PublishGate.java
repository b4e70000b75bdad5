package io.penstock.broker.client;

import io.penstock.broker.context.PublishPauses;
import io.penstock.broker.internal.ReadPause;
import io.penstock.protocol.ParsedMessage;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Keeps a message whose subject is in {@link PublishPauses}, and pauses its connection meanwhile. On the connection's loop. */
final class PublishGate {
    private final AccountConnection connection;
    private final PublishPauses pauses;
    private final ParsedMessage parser;
    private final Consumer<byte[]> publisher;
    private String account = "";

    /** The message that waits, which the parser still describes; else null. */
    private byte[] waiting;

    PublishGate(AccountConnection connection, PublishPauses pauses, ParsedMessage parser, Consumer<byte[]> publisher) {
        this.connection = connection;
        this.pauses = pauses;
        this.parser = parser;
        this.publisher = publisher;
    }

    void bind(String accountName) {
        account = accountName;
    }

    void publish(byte[] bytes) {
        if (!pauses.any() || !pause(bytes)) {
            publisher.accept(bytes);
        }
    }

    private boolean pause(byte[] bytes) {
        String subject = new String(bytes, parser.subjectOffset(), parser.subjectLength(), StandardCharsets.ISO_8859_1);
        CompletionStage<Void> ended = pauses.find(account, subject);
        if (ended == null) {
            return false;
        }
        waiting = parser.keepMessage(bytes);
        ReadPause pause = connection.pauseInput();
        var _ = ended.thenRunAsync(() -> release(pause), connection.lane.loop);
        return true;
    }

    private void release(ReadPause pause) {
        assert connection.lane.checkCurrent();
        byte[] message = waiting;
        waiting = null;
        if (message != null) {
            connection.inBurst(() -> publish(message));
        }
        pause.resume();
    }

    int heldBytes() {
        return waiting == null ? 0 : waiting.length;
    }

    void close() {
        waiting = null;
    }
}
