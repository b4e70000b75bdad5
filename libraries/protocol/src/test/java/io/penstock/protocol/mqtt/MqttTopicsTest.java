package io.penstock.protocol.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MqttTopicsTest {
    @Test
    void mapsEmptyLevelsAndDots() {
        Map.of("a/b", "a.b", "/a/", "/.a./", "a//b", "a./.b", "a.b", "a//b", "/", "/./")
                .forEach((topic, subject) ->
                        assertThat(MqttTopics.toSubject(topic)).isEqualTo(subject));
    }

    @Test
    void everyTopicComesBackFromItsSubjectAndBothConversionsAgree() {
        Random random = new Random(1);
        String alphabet = "aab//.$é*>+# ";
        int convertedInPlace = 0;
        for (int i = 0; i < 5000; i++) {
            StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(7), 0, alphabet.length()).forEach(at -> text.append(alphabet.charAt(at)));
            String topic = text.toString();
            byte[] bytes = topic.getBytes(StandardCharsets.UTF_8);
            boolean inPlace = MqttTopics.toSubjectInPlace(bytes, 0, bytes.length);
            String subject;
            try {
                subject = MqttTopics.toSubject(topic);
            } catch (InvalidTopicException _) {
                assertThat(inPlace).as(topic).isFalse();
                continue;
            }
            convertedInPlace += inPlace ? 1 : 0;
            assertThat(new String(bytes, StandardCharsets.UTF_8)).isEqualTo(inPlace ? subject : topic);
            assertThat(Subjects.isValidLiteral(subject) && MqttTopics.hasTopic(subject))
                    .as(topic)
                    .isTrue();
            assertThat(MqttTopics.toTopic(subject)).isEqualTo(topic);
            assertThat(MqttTopics.topicLength(subject.getBytes(StandardCharsets.ISO_8859_1), 0, subject.length()))
                    .isEqualTo(bytes.length);
        }
        assertThat(convertedInPlace).isGreaterThan(100);
    }

    @Test
    void namesWhyAFilterIsRefused() {
        assertThat(TopicFilter.parse("é".repeat(512)).patterns()).hasSize(1);
        Map.of(
                        "",
                        "empty",
                        "a b",
                        "white space",
                        "a/*",
                        "* or >",
                        "a+",
                        "whole level",
                        "#/a",
                        "last level",
                        "$MQTT/#",
                        "reserved",
                        "$share/g",
                        "<group>",
                        "$share/+/a",
                        "<group>",
                        "é".repeat(512) + "a",
                        "1024 bytes")
                .forEach((filter, cause) -> assertThatThrownBy(() -> TopicFilter.parse(filter))
                        .isInstanceOf(InvalidTopicException.class)
                        .hasMessageContaining(cause));
    }

    @Test
    void aHashIncludesItsParentAndALeadingWildcardSkipsDollarTopics() {
        assertThat(TopicFilter.parse("$share/g/a/+/#")).isEqualTo(new TopicFilter("g", List.of("a.*.>", "a.*")));
        assertThat(List.of("#", "+/b", "+/#"))
                .noneMatch(filter -> TopicFilter.parse(filter).matches("$a.b"));
        assertThat(TopicFilter.parse("$a/#").matches("$a.b")).isTrue();
    }

    @Test
    void someSubjectsHaveNoTopic() {
        assertThat(List.of("a.+", "a#", "/", "a\0", "ÿ")).noneMatch(MqttTopics::hasTopic);
    }
}
