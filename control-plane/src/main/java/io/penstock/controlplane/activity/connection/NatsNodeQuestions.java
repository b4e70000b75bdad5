package io.penstock.controlplane.activity.connection;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.controlplane.clients.broker.NatsBroker;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** Asks over the account's management connection; its node passes the question on to all others. */
@ApplicationScoped
public class NatsNodeQuestions implements NodeQuestions {
    private static final Duration FIRST_ANSWER = Duration.ofSeconds(5);
    private static final Duration NEXT_ANSWER = Duration.ofSeconds(2);

    private final NatsBroker broker;
    private final ObjectMapper json = new ObjectMapper();

    NatsNodeQuestions(NatsBroker broker) {
        this.broker = broker;
    }

    @Override
    public Answers ask(String accountId, Operation operation, ObjectNode question) {
        byte[] body = question.toString().getBytes(StandardCharsets.UTF_8);
        return broker.withConnection(accountId, connection -> {
            NatsBroker.requireFits(connection, null, body);
            try {
                return gather(connection, operation, body);
            } catch (IllegalStateException | IOException lost) {
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "The connection to the broker was lost. Try again.");
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "The service is stopping. Try again.");
            }
        });
    }

    private Answers gather(Connection connection, Operation operation, byte[] body)
            throws IOException, InterruptedException {
        String inbox = connection.createInbox();
        Subscription answers = connection.subscribe(inbox);
        Roll roll = new Roll();
        try {
            connection.publish("$SYS.REQ.MANAGE." + operation, inbox, body);
            while (!roll.isComplete()) {
                Message answer = answers.nextMessage(roll.isEmpty() ? FIRST_ANSWER : NEXT_ANSWER);
                if (answer == null) {
                    break;
                }
                if (answer.isStatusMessage()) {
                    throw ProblemException.of(ErrorCode.UNAVAILABLE, "The node is busy.");
                }
                roll.add(json.readTree(answer.getData()));
            }
        } finally {
            answers.unsubscribe();
        }
        if (roll.isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.BROKER_TIMEOUT, "No node answered within " + FIRST_ANSWER.toSeconds() + " s.");
        }
        return roll.answers();
    }
}
