package io.penstock.support.mail;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.File;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class MailboxesTest {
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
