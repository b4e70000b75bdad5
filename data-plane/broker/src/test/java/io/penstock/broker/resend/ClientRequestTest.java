package io.penstock.broker.resend;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.testing.TestingBroker;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientRequestTest {
    private static final BlockingQueue<String> JUDGED = new LinkedBlockingQueue<>();

    @AutoClose
    private static TestingBroker broker;

    private static InternalClient client;

    @BeforeAll
    static void start() throws Exception {
        broker = TestingBroker.start(AuthConfig.OPEN);
        Account account = broker.broker().accounts().getOrCreate("A");
        client = account.internalClient(ConnectionKind.JETSTREAM);
        account.subscribe(">", null, message -> {
            RequestId.Kind kind = ClientRequest.kindOf((Envelope) message);
            JUDGED.add(kind + " " + ClientRequest.policyOf((Envelope) message, kind));
            return 1;
        });
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            orders                        | r         | Nats-Msg-Id: 1                        | -                 | PUBLISH REPEATABLE
            orders                        | r         | Nats-Batch-Id: 1                      | x                 | BATCH AT_MOST_ONCE
            orders                        | r.1.$FI   | X: 1                                  | x                 | BATCH AT_MOST_ONCE
            orders                        | _R_.1     | Nats-Request-Info: {"reply":"r.$FI"}  | x                 | BATCH AT_MOST_ONCE
            orders                        | r         | Origin-Nats-Batch-Id: 1               | x                 | PUBLISH REPEATABLE
            orders                        | r         | Nats-Batch-Id-Of-Origin: 1            | x                 | PUBLISH REPEATABLE
            orders                        | r         | X: Nats-Batch-Id: 1                   | x                 | PUBLISH REPEATABLE
            orders                        | _R_.1     | X: {"reply":"r.$FI"}                  | x                 | PUBLISH REPEATABLE
            orders                        | r.$FILE.1 | X: 1                                  | x                 | PUBLISH REPEATABLE
            $JS.API.DIRECT.GET.S          | r         | X: 1                                  | {"x":"batch"}     | GET REPEATABLE
            $JS.API.DIRECT.GET.S          | r         | X: 1                                  | {"batch" : 2}     | GET AT_MOST_ONCE
            $JS.ACK.S.c.1                 | r         | X: 1                                  | +ACK              | ACK REPEATABLE
            $JS.ACK.S.c.1                 | r         | X: 1                                  | -NAK              | ACK AT_MOST_ONCE
            $JS.ACK.S.c.1                 | r         | X: 1                                  | +NXT              | ACK AT_MOST_ONCE
            $JS.API.DIRECT.GET.S          | r         | X: 1                                  | {"seq":1}         | GET REPEATABLE
            $JS.API.DIRECT.GET.S          | r         | X: 1                                  | {"batch":2}       | GET AT_MOST_ONCE
            $JS.API.DIRECT.GET.S          | r         | X: 1                                  | {"multi_last":[]} | GET AT_MOST_ONCE
            $JS.API.CONSUMER.MSG.NEXT.S.c | r         | X: 1                                  | {"batch":2}       | PULL REPEATABLE
            """)
    void whatWouldActTwiceIsNotSentAgain(String subject, String reply, String header, String body, String expected) {
        byte[] headers = ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
        client.publish(Authority.COMMAND, subject, reply, headers, body.getBytes(StandardCharsets.US_ASCII));
        client.flush();
        assertThat(JUDGED.poll()).isEqualTo(expected);
    }
}
