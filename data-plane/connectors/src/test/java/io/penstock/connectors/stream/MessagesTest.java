package io.penstock.connectors.stream;

import static io.penstock.connectors.stream.TestingNats.headers;
import static io.penstock.connectors.stream.TestingNats.outbound;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.protocol.jetstream.ProducerHeaders;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The headers of messages on their way into and out of a stream. */
class MessagesTest {
    private static final Place PLACE = Place.named("topic");

    private static InboundMessage inbound(String payload) {
        return new InboundMessage(PLACE, "in.a", payload.getBytes(UTF_8));
    }

    private static Stream<String> sent(OutboundMessage message) {
        return message.headers(PLACE).stream().map(header -> header.name() + ": " + header.text());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            City               | Bad Ems~ | City: Bad Ems~
            City               | ''       | 'City: '
            City               | Köln     | Penstock-Header: City=K%C3%B6ln
            City               | ' a'     | Penstock-Header: City=%20a
            City               | 'a '     | Penstock-Header: City=a%20
            City               | 'a\tb'   | Penstock-Header: City=a%09b
            City               |          | Penstock-Header: City
            a b                | 1,2=50%  | Penstock-Header: a%20b=1%2C2=50%25
            a=b                | 1        | Penstock-Header: a%3Db=1
            a:b                | 1        | Penstock-Header: a:b=1
            ''                 | 1        | Penstock-Header: =1
            nats-rollup        | all      | Penstock-Header: nats-rollup=all
            Nats-Expected-Last | 1        | Penstock-Header: Nats-Expected-Last=1
            Penstock-Producer  | p        | Penstock-Header: Penstock-Producer=p
            """)
    void aForeignHeaderIsStoredSafelyAndLeavesAsItCame(String name, String value, String stored) {
        byte[] bytes = value == null ? null : value.getBytes(UTF_8);
        assertThat(headers(inbound("").copy(name, bytes))).containsExactly(stored);
        Header sent = outbound("a", "", stored).headers(PLACE).getFirst();
        assertThat(sent.name()).isEqualTo(name);
        assertThat(sent.value()).isEqualTo(bytes);
    }

    @Test
    void aConnectorsOwnHeaderIsEscapedOnlyForItsValue() {
        assertThat(headers(inbound("")
                        .set("Penstock-A", "x ~")
                        .set("B", "é")
                        .set("C", " x")
                        .set("D", "x\r\nE: 1")))
                .containsExactly(
                        "Penstock-A: x ~",
                        "Penstock-Header: B=%C3%A9",
                        "Penstock-Header: C=%20x",
                        "Penstock-Header: D=x%0D%0AE:%201");
        assertThat(PercentEncoding.decode("%41%zz%4")).asString(UTF_8).isEqualTo("A%zz%4");
    }

    @Test
    void theLatestWayToDropRepeatsCounts() {
        InboundMessage message = inbound("").messageId("q/a b");
        assertThat(headers(message)).containsExactly("Nats-Msg-Id: q/a%20b");
        assertThat(headers(message.producer("p", 5, 3)))
                .containsExactly(
                        "Penstock-Producer: p", ProducerHeaders.SEQUENCE + ": 5", ProducerHeaders.PREVIOUS + ": 3");
    }

    @Test
    void aFingerprintIgnoresOnlyTheHeadersThatChange() {
        Set<String> changing = Set.of("Count");
        String first = inbound("x").set("Count", "1").fingerprint(changing);
        assertThat(inbound("x").set("Count", "2").fingerprint(changing)).isEqualTo(first);
        assertThat(inbound("x").set("Other", "1").fingerprint(changing)).isNotEqualTo(first);
        assertThat(inbound("y").fingerprint(changing)).isNotEqualTo(first);
    }

    @Test
    void anOutboundMessageGainsOurHeadersAndCannotForgeThem() {
        OutboundMessage message = outbound(
                "a.b",
                "x",
                "Unit: bar",
                "Nats-Expected-Stream: S",
                "Nats-Msg-Id: 1",
                "Penstock-Id: forged",
                "Penstock-Header: Penstock-Subject=forged",
                "Penstock-Origin: 1",
                "Penstock-Via: earlier");
        assertThat(message.payload()).asString(UTF_8).isEqualTo("x");
        assertThat(sent(message))
                .containsExactly(
                        "Unit: bar",
                        "Nats-Msg-Id: 1",
                        "Penstock-Subject: a.b",
                        "Penstock-Id: id-7",
                        "Penstock-Via: earlier," + Loops.viaEntry("id", "c1", PLACE, "a.b", message.payload()));
    }

    @Test
    void aMemoryStreamsIdHasTheTimeAndARedrivenMessageSortsLast() {
        StreamDetails memory = new StreamDetails("S", "id", false, 0, 0, null, List.of(), false, false);
        OutboundMessage redriven =
                new OutboundMessage(memory, "c1", TestingNats.delivery(2, "a", "", "Penstock-Redriven: 1"));
        assertThat(redriven.id()).isEqualTo("id-2-2000");
        assertThat(redriven.key())
                .isEqualTo(new MessageKey(2, 2000))
                .isGreaterThan(outbound("a", "").key());
        assertThat(new SentBatch(Set.of(redriven.key()), 2000).contains(redriven))
                .isTrue();
        assertThat(new SentBatch(Set.of(redriven.key()), 1999).contains(redriven))
                .isFalse();
    }

    @Test
    void whatWasSentIsAnEchoWhenItReturnsUnchanged() {
        byte[] via = outbound("a", "x").headers(PLACE).getLast().value();
        assertThat(inbound("x").copy(Header.VIA, via).isEchoOf("id")).isTrue();
        assertThat(inbound("y").copy(Header.VIA, via).isEchoOf("id")).isFalse();
        assertThat(inbound("x").copy(Header.VIA, via).isEchoOf("other")).isFalse();
    }
}
