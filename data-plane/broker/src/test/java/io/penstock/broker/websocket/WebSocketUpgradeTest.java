package io.penstock.broker.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.penstock.broker.options.TrustedProxies;
import io.penstock.broker.options.WebSocketOptions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebSocketUpgradeTest {
    private static final WebSocketOptions SAME_ORIGIN = new WebSocketOptions(
            "127.0.0.1",
            0,
            null,
            null,
            true,
            List.of(),
            Duration.ofMinutes(1),
            false,
            null,
            null,
            null,
            null,
            Map.of(),
            null,
            null,
            null,
            TrustedProxies.NONE);

    private final HttpRequest request = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/");
    private final HttpHeaders headers = request.headers()
            .set("Host", "here.test")
            .set("Upgrade", "WebSocket")
            .set("Connection", "keep-alive, Upgrade")
            .set("Sec-WebSocket-Key", "dGhlIHNhbXBsZSBub25jZQ==")
            .set("Sec-WebSocket-Version", "13");

    private int status(boolean tls) {
        WebSocketUpgrade.Refusal refusal = WebSocketUpgrade.check(request, SAME_ORIGIN, tls);
        return refusal == null ? 101 : refusal.status().code();
    }

    @ParameterizedTest
    @CsvSource({
        "Host, '', false, 400",
        "Connection, keep-alive, false, 400",
        "Sec-WebSocket-Key, c2hvcnQ=, false, 400",
        "Origin, http://here.test, false, 101",
        "Origin, http://here.test, true, 403",
        "Origin, https://here.test, true, 101",
        "Origin, https://here.test, false, 403",
        "Origin, null, false, 403",
        "Sec-WebSocket-Origin, http://other.test, false, 403"
    })
    void judgesEachHeader(String name, String value, boolean tls, int expected) {
        headers.set(name, value);
        assertThat(status(tls)).isEqualTo(expected);
    }

    @Test
    void refusesARequestThatIsTooLargeOrUnreadable() {
        headers.set("Cookie", "x".repeat(1 << 20));
        assertThat(status(false)).isEqualTo(101);
        headers.set("Other", "x".repeat(4096));
        assertThat(status(false)).isEqualTo(431);
        request.setDecoderResult(DecoderResult.failure(new IllegalArgumentException()));
        assertThat(status(false)).isEqualTo(400);
        request.setDecoderResult(DecoderResult.failure(new TooLongFrameException()));
        assertThat(status(false)).isEqualTo(431);
    }

    @ParameterizedTest
    @CsvSource({
        "/, '', false, false",
        "/mqtt?a=b, '', true, false",
        "/, 'chat, MQTT', true, false",
        "/proxy/leafnode, mqtt, false, true",
        "/?to=/leafnode, '', false, false"
    })
    void thePathOrTheSubprotocolChoosesTheProtocol(String uri, String offered, boolean mqtt, boolean leaf) {
        request.setUri(uri);
        headers.set("Sec-WebSocket-Protocol", offered);
        assertThat(WebSocketUpgrade.isForMqtt(request)).isEqualTo(mqtt);
        assertThat(WebSocketUpgrade.isForLeaf(request)).isEqualTo(leaf);
    }

    @ParameterizedTest
    @CsvSource({"'x-other, Permessage-Deflate; client_max_window_bits', true", "x-webkit-deflate-frame, false"})
    void findsCompressionAmongOtherOffers(String offers, boolean expected) {
        assertThat(WebSocketUpgrade.offersCompression(headers.set("Sec-WebSocket-Extensions", offers)))
                .isEqualTo(expected);
    }

    @Test
    void readsTheLastCookieOfANameWithoutItsQuotes() {
        headers.add("Cookie", "a=1; b=\"x=y\"; flag; q=\"").add("Cookie", "a=3");
        assertThat(WebSocketUpgrade.cookies(headers)).isEqualTo(Map.of("a", "3", "b", "x=y", "q", "\""));
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, 192.0.2.1", "2001:db8::1, 2001:db8::1", "'192.0.2.1, 192.0.2.2',", "abc,"})
    void onlyASingleAddressIsClaimed(String forwarded, String expected) {
        assertThat(WebSocketUpgrade.claimedAddress(headers.set("X-Forwarded-For", forwarded)))
                .isEqualTo(expected);
    }
}
