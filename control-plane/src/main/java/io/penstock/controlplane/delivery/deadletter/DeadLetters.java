package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.StreamForms;
import io.penstock.controlplane.streams.stream.StreamKind;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads and deletes dead letters, which are ordinary messages of their streams. */
@ApplicationScoped
class DeadLetters {
    /** The most messages that one call looks at. An empty place counts as one. */
    static final int MAX_VISITED = 1_000;

    private final Browser browser;
    private final JetStream jetStream;
    private final BrokerAudit audit;

    DeadLetters(Browser browser, JetStream jetStream, BrokerAudit audit) {
        this.browser = browser;
        this.jetStream = jetStream;
        this.audit = audit;
    }

    /** A page, place by place and newest first. The cursor is the sequence to read below (0 for the end) and a place's key. */
    StreamSubjects.Page<DeadLetterResource.DeadLetter> list(
            String account, List<DeadLetterPlaces.Place> places, DeadLetterFilter filter, Window window, int preview) {
        String[] cursor = (window.after() == null ? "0 " : window.after()).split(" ", 2);
        List<DeadLetterResource.DeadLetter> rows = new ArrayList<>();
        int visited = 0;
        for (DeadLetterPlaces.Place place : places) {
            if (place.key().compareTo(cursor[1]) < 0) {
                continue;
            }
            String stream = place.stream().name();
            String before = place.key().equals(cursor[1]) ? cursor[0] : "0";
            while (before != null) {
                if (rows.size() == window.size() || visited >= MAX_VISITED) {
                    return new StreamSubjects.Page<>(rows, before + " " + place.key());
                }
                int wanted = window.size() - rows.size();
                Browser.Result read = browser.backward(
                        new Browser.Query(account, stream, place.pattern(), preview), Long.parseLong(before), wanted);
                read.messages().stream()
                        .filter(message -> place.has(message.subject()))
                        .forEach(message -> filter.apply(stream, message).ifPresent(rows::add));
                // A short read that has not reached the start has used up the browser's own budget.
                boolean exhausted = read.messages().size() < wanted && read.next() != null;
                visited += exhausted ? MAX_VISITED : Math.max(1, read.messages().size());
                before = read.next();
            }
        }
        return new StreamSubjects.Page<>(rows, null);
    }

    /** @param from the sequence at which a search for all begins */
    DeadLetterResource.DiscardResult discard(
            String account,
            DeadLetterPlaces.Place place,
            DeadLetterFilter filter,
            Selection selection,
            long from,
            boolean dryRun) {
        StreamForms.requireAllowed(place.stream().info(), "deny_delete");
        String stream = place.stream().name();
        Browser.Result read = switch (selection) {
            case Selection.All() ->
                browser.forward(new Browser.Query(account, stream, place.pattern(), 0), from, MAX_VISITED);
            case Selection.Some(List<Long> sequences) -> new Browser.Result(at(account, stream, sequences), null);
        };
        List<Long> doomed = read.messages().stream()
                .filter(message -> filter.apply(stream, message).isPresent())
                .map(message -> Long.valueOf(message.seq()))
                .toList();
        if (dryRun || doomed.isEmpty()) {
            return new DeadLetterResource.DiscardResult(Integer.toString(doomed.size()), read.next());
        }
        JsonNode deleted = audit.around(
                account,
                "dead_letters.discarded",
                StreamKind.STREAM.path(account, stream),
                Map.of(
                        "messages",
                        doomed.size(),
                        "first_seq",
                        doomed.getFirst().toString(),
                        "last_seq",
                        doomed.getLast().toString()),
                () -> JsonNodeFactory.instance.numberNode(
                        Collections.frequency(Parallel.all(doomed, seq -> delete(account, stream, seq)), true)));
        return new DeadLetterResource.DiscardResult(deleted.asText(), read.next());
    }

    private List<Messages.Message> at(String account, String stream, List<Long> sequences) {
        return Parallel.all(
                        sequences,
                        seq -> jetStream
                                .message(
                                        account,
                                        stream,
                                        JsonNodeFactory.instance.objectNode().put("seq", seq))
                                .map(message -> Messages.view(message, 0)))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** False when a redrive or another call has removed it meanwhile. */
    private boolean delete(String account, String stream, long seq) {
        ObjectNode request =
                JsonNodeFactory.instance.objectNode().put("seq", seq).put("no_erase", true);
        return JetStream.ifThere(() -> jetStream.call(account, "STREAM.MSG.DELETE." + stream, request))
                .isPresent();
    }
}
