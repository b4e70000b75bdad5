package io.penstock.controlplane.streams.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.tenants.account.SubjectMapping;
import java.util.List;
import org.junit.jupiter.api.Test;

class OwnSubjectsTest {
    private static List<SubjectMapping> mapping(String from, String to) {
        return List.of(new SubjectMapping(from, List.of(new SubjectMapping.Destination(to, 100L, null))));
    }

    @Test
    void nothingIsPublishedOnTheBrokersSubjects() {
        for (String subject : List.of(
                "$JS.API.STREAM.DELETE.S",
                "$JS.ACK.S.c.1",
                "$SYS.REQ.X",
                "_INBOX._penstock.a",
                "in.$JS.API.INFO",
                "a.*",
                "a b",
                "")) {
            assertThatThrownBy(() -> OwnSubjects.requirePublishable(subject, List.of()))
                    .as(subject)
                    .hasMessageStartingWith("subject: ");
        }
        OwnSubjects.requirePublishable("$KV.bucket.key", List.of());
    }

    @Test
    void nothingIsPublishedThroughAMappingToThem() {
        assertThatThrownBy(() -> OwnSubjects.requirePublishable("api.INFO", mapping("api.>", "$JS.API.>")))
                .hasMessageContaining("mapping of api.>");
        OwnSubjects.requirePublishable("orders.eu", mapping("api.>", "$JS.API.>"));
        OwnSubjects.requirePublishable("orders.eu", mapping("orders.*", "{{wildcard(1)}}.orders"));
    }

    @Test
    void aTailShowsNeitherTheBrokersTrafficNorDeliveries() {
        assertThatThrownBy(() -> OwnSubjects.watched("$JS.API.>")).hasMessageContaining("broker's own");
        assertThat(OwnSubjects.isShown("_INBOX._penstock.a.b", null)).isFalse();
        assertThat(OwnSubjects.isShown("$JS.API.INFO", "_INBOX.a")).isFalse();
        assertThat(OwnSubjects.isShown("orders.eu", "$JS.ACK.S.c.1.1.1.1.0")).isFalse();
        assertThat(OwnSubjects.isShown("orders.eu", "_INBOX.a")).isTrue();
    }
}
