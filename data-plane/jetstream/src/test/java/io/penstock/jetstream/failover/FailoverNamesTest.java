package io.penstock.jetstream.failover;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingRegions.SECOND;
import static io.penstock.jetstream.TestingRegions.config;
import static io.penstock.jetstream.TestingRegions.description;
import static io.penstock.jetstream.TestingRegions.texts;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingRegions.Client;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.account.FormerNames;
import io.penstock.jetstream.config.Promotion;
import io.penstock.jetstream.host.Redirects;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A promoted failover mirror answers to its origin's name. */
class FailoverNamesTest extends TestingFailover {
    @Test
    void anApplicationDeclaresAndUsesItsStreamFromEveryRegion() {
        String declared = "'subjects':['s.>'],'allow_direct':true,'placement':{'cluster':'west'},'max_msgs':99";
        west.stream("S", declared);
        east.stream("M", mirrorOf("S"));
        west.consumer("S", "c", "");
        settle();
        failOver();
        regions.heal();
        for (Client client : List.of(east, north, west)) {
            assertThat(client.stream("S", declared).at("/config/name").asText()).isEqualTo("S");
            assertThat(client.ok("STREAM.UPDATE.S", config("S", declared))
                            .at("/config/name")
                            .asText())
                    .isEqualTo("S");
            String create =
                    "{'stream_name':'S','action':'create','config':{'durable_name':'c','ack_policy':'explicit'}}";
            assertThat(client.ok("CONSUMER.CREATE.S.c", create)
                            .get("stream_name")
                            .asText())
                    .isEqualTo("S");
            assertThat(texts(client.ok("STREAM.NAMES", "{'subject':'s.a'}").get("streams")))
                    .containsExactly("S");
            for (String name : List.of("S", "M")) {
                assertThat(client.json("s.a", name, "Nats-Expected-Stream", name)
                                .get("stream")
                                .asText())
                        .isEqualTo("S");
                assertThat(client.request("$JS.API.DIRECT.GET." + name + ".s.a", "")
                                .payload())
                        .isEqualTo(name);
                Message message = pull(client, name + ".c", 1).getFirst();
                assertThat(message.reply()).startsWith("$JS.ACK." + name + ".c.");
                ack(client, message);
            }
        }
        assertThat(error(north.create("S", "'subjects':['other']"))).isEqualTo(10058);
        assertThat(east.messages("M")).isEqualTo(6);
    }

    @Test
    void theOldOriginDeliversNothingAndCanBeReadAndDeleted() {
        mirrored("S", "");
        west.consumer("S", "push", "'deliver_subject':'to'");
        settle();
        failOver();
        west.json("s.a", "left behind");
        publish(east, 1, 2);
        regions.heal();
        westRegion.restart();
        List<Message> pushed = west.subscribe("to");
        settle();
        assertThat(pushed).map(Message::payload).containsExactly("1", "2");
        assertThat(pushed.getFirst().reply()).startsWith("$JS.ACK.S.push.");
        assertThat(east.api("west", "STREAM.INFO.S", "")
                        .at("/superseded_by/stream")
                        .asText())
                .isEqualTo("M");
        List<Message> managed = east.subscribe(TestingMessage.MANAGEMENT_INBOX);
        east.client.publish("$JS.API.STREAM.INFO.S", TestingMessage.MANAGEMENT_INBOX, new byte[0], new byte[0]);
        north.stream("REST", "'sources':[{'name':'S','external':{'api':'$JS.region-west.API'}}]");
        settle();
        assertThat(managed.getFirst().payload()).contains("superseded_by");
        assertThat(north.messages("REST")).isOne();

        east.ok("STREAM.DELETE.S", "");
        assertThat(error(east.api("STREAM.DELETE.S", ""))).isEqualTo(10059);
        assertThat(error(east.api("west", "STREAM.CREATE.S", config("S", "")))).isEqualTo(10058);
        assertThat(west.messages("S")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"S", "BACK"})
    void failingBackIsTheSameProcedure(String name) {
        mirrored("S", ",'retention':'workqueue'");
        west.consumer("S", "c", "");
        publish(west, 1, 4);
        east.ok("STREAM.PROMOTE.M", "");
        west.ok("STREAM.DELETE.S", "");
        west.stream(name, mirrorOf("M"));
        settle();
        assertThat(work(west, "S.c", 2)).containsExactly("1", "2");
        assertThat(east.ok("STREAM.PROMOTE." + name, "")
                        .at("/config/metadata/penstock.former_names")
                        .asText())
                .isEqualTo("S M");
        assertThat(work(east, "M.c", 1)).containsExactly("3");
        east.ok("STREAM.DELETE.M", "");
        assertThat(work(east, "S.c", 9)).containsExactly("4");
        assertThat(north.messages("M")).isZero();
    }

    @Test
    void aLongChainKeepsTheFirstAndTheLatestNames() {
        assertThat(new Promotion("a", 9)
                        .withNames(List.of("a b c d e f g h i".split(" ")))
                        .formerNames())
                .containsExactly("a", "c", "d", "e", "f", "g", "h", "i");
    }

    @ParameterizedTest
    @ValueSource(strings = {"limits", "workqueue"})
    void sourcesAndMirrorsOfTheNameContinue(String retention) {
        north.stream("UP", "'subjects':['s.>'],'retention':'" + retention + "'");
        west.stream("S", "'sources':[{'name':'UP'}]");
        east.stream("M", "'mirror':{'name':'S'}");
        north.stream("DOWN", "'mirror':{'name':'S'}");
        west.stream("ALL", "'sources':[{'name':'S'}]");
        publish(north, 1, 2);
        settle();
        east.ok("STREAM.UPDATE.M", config("M", mirrorOf("S")));
        settle();
        publish(north, 3, 3);
        east.ok("STREAM.PROMOTE.M", "");
        publish(north, 4, 5);
        regions.run(6 * SECOND);
        assertThat(List.of("M", "DOWN", "ALL")).map(north::messages).containsOnly(5L);
        assertThat(east.api("west", "STREAM.INFO.S", "").at("/state/messages").asInt())
                .isEqualTo(3);
        assertThat(description(east.api("STREAM.UPDATE.M", config("M", "'sources':[{'name':'S'}]"))))
                .isEqualTo("detected cycle");
    }

    @Test
    void refusesAMirrorThatCouldNotTakeOver() {
        mirrored("S", "");
        assertThat(description(west.create("X", mirrorOf("S")))).contains("another region");
        assertThat(description(east.create("X", mirrorOf("S") + ",'retention':'workqueue'")))
                .contains("limits retention");
        assertThat(description(east.create("X", "'mirror':{'name':'S','filter_subject':'s.a'}," + FAILOVER)))
                .contains("whole stream");
        assertThat(description(east.create("X", mirrorOf("S").replace("true", "yes"))))
                .contains("penstock.failover");
        assertThat(description(
                        east.api("STREAM.UPDATE.M", config("M", mirrorOf("S").replace("true", "false")))))
                .contains("can not turn off");
    }

    @Test
    void namesAndCopiesAreOutOfReachOfOtherAccountsAndOfClients() {
        mirrored("S", "");
        west.consumer("S", "c", "");
        publish(west, 1, 1);
        north.stream("X", "'metadata':{'penstock.promotion':'S/9','penstock.former_names':'S'}");
        assertThat(north.messages("S")).isOne();
        assertThat(west.request("$JS.API.STREAM.LETTERS.S", "F")).isNull();
        Client other = eastRegion.connect("B");
        other.stream("COPY", mirrorOf("S"));
        settle();
        assertThat(other.info("COPY").at("/state/consumer_count").asInt()).isZero();
        failOver();
        assertThat(error(other.api("STREAM.INFO.S", ""))).isEqualTo(10059);
        assertThat(pull(other, "S.c", 1)).isEmpty();
    }

    @Test
    void aDenialIsCheckedUnderEveryName() {
        mirrored("S", "");
        failOver();
        FormerNames names = regions.get(1).hosts.accounts().formerNames("A");
        assertThat(Redirects.equivalents(names, "$JS.region-east.API.STREAM.PURGE.M"))
                .contains("$JS.API.STREAM.PURGE.S");
        assertThat(Redirects.equivalents(names, "$JS.API.CONSUMER.MSG.NEXT.S.c"))
                .contains("$JS.API.CONSUMER.MSG.NEXT.M.c");
        assertThat(Redirects.equivalents(names, "$JS.ACK.M.c.1.1.1.1.0")).contains("$JS.ACK.S.c.1.1.1.1.0");
        assertThat(Redirects.equivalents(names, "$JS.API.STREAM.PURGE.OTHER")).isEmpty();
    }
}
