package io.penstock.jetstream.consumer;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.Stored.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.Recipient;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.TestingWorker;
import io.penstock.jetstream.config.DeliverRights;
import io.penstock.protocol.jetstream.ConsumerConfig;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the permissions of a managed account's user mean for the consumers that it creates. */
class ConsumerRightsTest {
    private static final String WATCHER = "'deliver_subject':'_INBOX.w','ack_policy':'none'";

    private final TestingSimNode node = new TestingSimNode();

    private String issuer = "issuer";

    @BeforeEach
    void start() {
        node.limits = TestingSimNode.UNLIMITED.withPolicy(1, true);
        node.start();
        List.of("S", "KV_b", "OBJ_b").forEach(name -> node.create(name, ""));
    }

    private static PublishRights only(String subjects) {
        return new PublishRights(true, List.of(subjects.split(" ", -1)), List.of());
    }

    private void logIn(String kind, String account, String key, String name, String publish, String subscribe) {
        node.client.origin = new MessageOrigin(
                kind,
                1,
                account,
                "",
                key,
                "",
                "",
                "",
                "",
                "",
                issuer,
                name,
                0,
                0,
                only(publish),
                only(subscribe),
                issuer.startsWith("tenant"));
    }

    private void logIn(String key, String name, String publish, String subscribe) {
        logIn("Client", "A", key, name, publish, subscribe);
    }

    private JsonNode put(String stream, String config) {
        return node.api(
                "CONSUMER.CREATE." + stream + ".c", json("{'stream_name':'" + stream + "','config':{" + config + "}}"));
    }

    private static int status(JsonNode answer) {
        return answer.at("/error/code").asInt(200);
    }

    private ConsumerConfig stored() {
        return node.stream("S").machine().consumer("c").config();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Client   | A | to.a     | none                    | none | 403
        Client   | A | to.a     | to.b                    | to.b | 403
        Client   | A | to.a     | none                    | to.a | 200
        Client   | A | to.a     | to.a                    | none | 200
        Client   | A | to.a     | $JS.API.STREAM.UPDATE.S | none | 200
        Client   | A | to.a     | $JS.API.STREAM.UPDATE.T | none | 403
        Client   | A | _INBOX.a | none                    | none | 200
        Client   | A | _INBOX_a | none                    | none | 403
        Client   | A | $KV.b.k  | none                    | >    | 403
        Client   | A | $KV.b.k  | $KV.b.k                 | none | 200
        Leafnode | A | $KV.b.k  | none                    | >    | 200
        Client   | B | to.a     | none                    | none | 200
        """)
    void aDeliverSubjectNeedsAPermission(
            String kind, String account, String subject, String publish, String subscribe, int status) {
        logIn(kind, account, "key", "", publish, subscribe);
        assertThat(status(put("S", "'deliver_subject':'" + subject + "'"))).isEqualTo(status);
    }

    @Test
    void soDoesThatOfABackup() {
        logIn("key", "", "none", "none");
        JsonNode answer = node.api("STREAM.SNAPSHOT.S", json("{'deliver_subject':'to.a'}"));
        assertThat(status(answer)).isEqualTo(403);
        assertThat(error(answer)).isEqualTo(10015);
    }

    /** Where the row says so, stream T takes {@code to.*}. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Client     | to.a     | none                          | true  | REPLY | true
        Client     | to.a     | to.a                          | true  | COPY  | false
        Client     | to.a     | to.*                          | true  | DATA  | false
        Client     | to.a     | to.a $JS.API.STREAM.PURGE.T   | true  | DATA  | false
        Client     | to.a     | $JS.API.STREAM.PURGE.T        | true  | REPLY | true
        Client     | to.a     | to.* $JS.API.STREAM.PURGE.T   | false | COPY  | false
        Client     | to.a     | to.a $JS.API.STREAM.PURGE.*   | false | DATA  | false
        Client     | to.a     | $JS.API.STREAM.UPDATE.S       | true  | DATA  | false
        Client     | _INBOX.a | >                             | true  | REPLY | false
        Client     | _INBOX.a | none                          | true  | REPLY | true
        Management | to.a     | none                          | true  | DATA  | false
        JetStream  | to.a     | none                          | true  | DATA  | false
        Router     | to.a     | >                             | true  | REPLY | true
        Gateway    | to.a     | >                             | true  | REPLY | true
        Router     | $JS.M.a  | none                          | true  | DATA  | false
        Gateway    | $JS.S.a  | none                          | true  | DATA  | false
        """)
    void deliveriesAreStoredOnlyForAUserWhoMayWriteThere(
            String kind, String subject, String publish, boolean taken, Authority authority, boolean onlyToCreator) {
        node.client.taker = taken ? new StreamSubjects("T", List.of("to.*")) : null;
        logIn(kind, "A", "key", "", publish, ">");
        put("S", "'deliver_subject':'" + subject + "'");
        assertThat(DeliverRights.authority(stored())).isEqualTo(authority);
        assertThat(DeliverRights.recipient(stored()))
                .isEqualTo(onlyToCreator ? Recipient.parse(Recipient.of(node.client.origin)) : Recipient.ANY);
    }

    @Test
    void aNameThatATenantSignedIsNotTheRecipientOfItsNamesakes() {
        List<Long> recipients = new ArrayList<>();
        for (String signer : List.of("issuer", "rotated", "tenant's key", "tenant's callout")) {
            issuer = signer;
            logIn("key of " + signer, "site", "none", ">");
            put("S", "'deliver_subject':'to." + recipients.size() + "'");
            recipients.add(DeliverRights.recipient(stored()));
        }
        assertThat(recipients.removeFirst()).isEqualTo(recipients.getFirst());
        assertThat(recipients).doesNotHaveDuplicates();
    }

    @Test
    void rightsAreCheckedOnlyWhenTheSubjectIsSetAndNoMetadataChangesTheResult() {
        String forged = ",'metadata':{'_nats.deliver.unstored':'except_copies','_nats.deliver.recipient':'00000000'}";
        logIn("reader", "", "none", ">");
        long reader = Recipient.parse(Recipient.of(node.client.origin));
        put("S", "'deliver_subject':'to.a'" + forged);
        logIn("writer", "", ">", ">");
        assertThat(status(put("S", "'deliver_subject':'to.a','description':'new'" + forged)))
                .isEqualTo(200);
        assertThat(DeliverRights.authority(stored())).isEqualTo(Authority.REPLY);
        assertThat(DeliverRights.recipient(stored())).isEqualTo(reader);

        put("S", "'deliver_subject':'to.b'" + forged);
        assertThat(DeliverRights.authority(stored())).isEqualTo(Authority.DATA);
        assertThat(DeliverRights.recipient(stored())).isEqualTo(Recipient.ANY);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        Client     | A | KV_b  | none                                   | 'ack_policy':'none'     | 200
        Client     | A | KV_b  | none                                   | 'ack_policy':'explicit' | 403
        Client     | A | KV_b  | none                                   | 'durable_name':'c'      | 403
        Client     | A | OBJ_b | none                                   | 'durable_name':'c'      | 403
        Client     | A | S     | none                                   | 'durable_name':'c'      | 200
        Client     | A | KV_b  | $JS.ACK.KV_b.c.>                       | 'durable_name':'c'      | 200
        Client     | A | KV_b  | $JS.ACK.KV_b.d.>                       | 'durable_name':'c'      | 403
        Client     | A | KV_b  | $JS.API.CONSUMER.DURABLE.CREATE.KV_b.c | 'durable_name':'c'      | 200
        Client     | A | KV_b  | $JS.API.STREAM.UPDATE.KV_b             | 'durable_name':'c'      | 200
        Client     | B | KV_b  | none                                   | 'durable_name':'c'      | 200
        Management | A | KV_b  | none                                   | 'durable_name':'c'      | 200
        """)
    void aBucketsReaderCreatesOnlyWatchers(
            String kind, String account, String stream, String publish, String config, int status) {
        logIn(kind, account, "key", "", publish, ">");
        assertThat(status(put(stream, config))).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({
        "key, '', key, '', >, 200",
        "key, '', other, '', >, 403",
        "key, ann, rotated, ann, >, 200",
        "key, ann, key, bob, >, 403",
        "key, ann, key, ann, none, 403"
    })
    void aReaderChangesAndDeletesOnlyItsOwnWatcher(
            String key, String name, String laterKey, String laterName, String subscribe, int status) {
        logIn(key, name, "none", ">");
        put("KV_b", WATCHER);
        logIn(laterKey, laterName, "none", subscribe);
        assertThat(status(put("KV_b", WATCHER + ",'description':'new'"))).isEqualTo(status);
        assertThat(status(node.api("CONSUMER.DELETE.KV_b.c", ""))).isEqualTo(status);
    }

    @Test
    void aReaderDeletesItsPullWatcherOnlyIfItMayPull() {
        logIn("key", "", "none", ">");
        put("KV_b", "'ack_policy':'none'");
        assertThat(status(node.api("CONSUMER.DELETE.KV_b.c", ""))).isEqualTo(403);
        logIn("key", "", "$JS.API.CONSUMER.MSG.NEXT.KV_b.c", "none");
        assertThat(status(node.api("CONSUMER.DELETE.KV_b.c", ""))).isEqualTo(200);
    }

    private void withholdTheSecondOfThree() {
        node.create("W", "'subjects':['w.*']");
        List.of("w.a", "w.secret", "w.b").forEach(subject -> node.publish(subject, subject));
        node.client.withheld = "w.secret";
    }

    /** An ordered consumer would start again at a gap in the consumer's sequence. */
    @ParameterizedTest
    @CsvSource({"none, 2, 0", "explicit, 3, 3"})
    void aPushConsumerPassesAMessageThatItsSubscriberMayNotReceive(String ackPolicy, int delivered, int pending) {
        withholdTheSecondOfThree();
        Inbox inbox = node.inbox("_INBOX.w");
        put("W", "'deliver_subject':'_INBOX.w','ack_policy':'" + ackPolicy + "'");
        assertThat(inbox.messages).map(Message::payload).containsExactly("w.a", "w.b");
        JsonNode info = node.api("CONSUMER.INFO.W.c", "");
        assertThat(info.at("/delivered/consumer_seq").asInt()).isEqualTo(delivered);
        assertThat(info.get("num_ack_pending").asInt()).isEqualTo(pending);
        assertThat(info.get("num_pending").asInt()).isZero();
    }

    @Test
    void soDoesAPullButNotTheConsumerOfAMirror() {
        withholdTheSecondOfThree();
        TestingWorker worker = new TestingWorker(node, "W", "pull");
        worker.put("");
        assertThat(worker.answerAll("+ACK")).containsExactly("w.a", "w.b");
        assertThat(worker.info().get("num_ack_pending").asInt()).isOne();

        Inbox inbox = node.inbox("_INBOX.w");
        put("W", WATCHER + ",'direct':true");
        assertThat(inbox.messages).map(Message::payload).containsExactly("w.a");
    }

    @Test
    void anAccountThatIsNotManagedHasNoneOfTheseRules() {
        node.hosts.enable("A", node.client, TestingSimNode.UNLIMITED);
        logIn("key", "", "none", "none");
        assertThat(status(put("KV_b", "'durable_name':'c','deliver_subject':'to.a'")))
                .isEqualTo(200);
    }
}
