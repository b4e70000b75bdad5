package io.penstock.support.mail;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class MailboxesTest {
    @Test
    void takesOnePlainAddress() {
        assertThat(List.of("R&D@b.org", "o'neil+x@a-b.co.uk", "a/b=c@b.org")).allMatch(Mailboxes::isAddress);
        assertThat(List.of("", "a@b", "a b@b.org", "a@b.org,c@b.org", "a@b.org\n", "a".repeat(250) + "@b.org"))
                .noneMatch(Mailboxes::isAddress);
    }

    @Test
    void readsTheSharedSamples() throws IOException {
        assertThat(new ObjectMapper()
                        .readTree(new File("../../tests/mail-addresses.json"))
                        .properties())
                .isNotEmpty()
                .allSatisfy(sample -> assertThat(Mailboxes.bare(sample.getKey()))
                        .isEqualTo(sample.getValue().asText()));
    }
}
