package io.penstock.controlplane.streams.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.streams.message.SubjectMessagesResource.MessageSend;
import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;

class ImportFileTest {
    private static final String LINE = """
            {"seq":"1","subject":"a","headers":{},"payload":{"encoding":"utf8","data":"grüß","truncated":false}}""";

    private static List<String> read(String text, Charset charset) {
        return ImportFile.read(new ByteArrayInputStream(text.getBytes(charset)), MessageSend::payload).stream()
                .map(ImportFile.Entry::message)
                .toList();
    }

    private static void assertRefused(String text, String... words) {
        assertThatThrownBy(() -> read(text, UTF_8)).hasMessageContainingAll(words);
    }

    @Test
    void readsAFileAsEditorsAndJqSaveIt() {
        for (String text : List.of(
                LINE + "\n" + LINE,
                "\uFEFF" + LINE + "\r\n\r\n" + LINE + "\r\n",
                (LINE + "\n").repeat(2).replace(",", ",\n  "),
                "[" + LINE + "," + LINE + "]")) {
            assertThat(read(text, UTF_8)).containsExactly("grüß", "grüß");
        }
        assertThat(read(LINE, UTF_16)).containsExactly("grüß");
    }

    @Test
    void namesTheLineOfWhatItWouldMisread() {
        assertRefused(LINE + "\n" + LINE.substring(0, 40), "Line 2", "ends in the middle");
        assertRefused(LINE + "\n\n" + LINE.replace("false", "true"), "Line 3", "cut");
        assertRefused(LINE.replace("\"headers\"", "\"hdrs\""), "Line 1", "hdrs");
        assertRefused(LINE.replace("{}", "{\"a\":\"b\"}"), "headers");
        assertRefused(LINE.replace("utf8", "hex"), "payload");
        assertRefused("null", "subject");
        assertRefused("seq,time,subject,headers,encoding,payload\r\n", "Line 1", "NDJSON");
        assertRefused(" \n", "no message");
        assertThatThrownBy(() -> read(LINE, ISO_8859_1)).hasMessageContaining("UTF-8");
    }

    @Test
    void takesAPartOfAnExportAndNoMore() {
        assertThat(read((LINE + "\n").repeat(ImportFile.MAX_MESSAGES), UTF_8)).hasSize(ImportFile.MAX_MESSAGES);
        assertRefused((LINE + "\n").repeat(ImportFile.MAX_MESSAGES + 1), "Split the file");
        String large = LINE.replace("grüß", "x".repeat(1_000_000)) + "\n";
        assertThat(read(large.repeat(16), UTF_8)).hasSize(16);
        assertRefused(large.repeat(17), "Split the file");
        assertThatThrownBy(() -> read(large.repeat(17), UTF_16)).hasMessageContaining("Split the file");
    }
}
