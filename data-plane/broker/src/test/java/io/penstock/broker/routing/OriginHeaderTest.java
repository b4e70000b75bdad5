package io.penstock.broker.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.Recipient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OriginHeaderTest {
    private static MessageOrigin site(boolean tenantSigned) {
        return new MessageOrigin(
                "Leafnode",
                1,
                "A",
                "",
                "key",
                "",
                "",
                "",
                "",
                "",
                "issuer",
                "site",
                0,
                0,
                PublishRights.ALL,
                PublishRights.ALL,
                tenantSigned);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aUserIsTheSameRecipientOnAnotherNode(boolean tenantSigned) {
        byte[] headers = OriginHeader.addTo(new byte[0], site(tenantSigned), "$JS.API.CONSUMER.CREATE.S");
        assertThat(Recipient.of(OriginHeader.read(headers, site(!tenantSigned))))
                .isEqualTo(Recipient.of(site(tenantSigned)));
    }
}
