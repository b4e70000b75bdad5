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
    void escapesWhatASubjectCannotHoldAndNothingElse() {
        Map.of(
                        "z2m/Living Room", "z2m.Living/%20Room",
                        "/ /", "/./%20./",
                        "*/>", "/%2A./%3E",
                        "a*/>>", "a*.>>",
                        ". .", "///%20//",
                        "a%20b/.%20/%2A", "a%20b.//%20.%2A")
                .forEach((topic, subject) -> {
                    assertThat(MqttTopics.toSubject(topic)).isEqualTo(subject);
                    assertThat(MqttTopics.toTopic(subject)).isEqualTo(topic);
                });
        for (String other : List.of("a/%2F", "a/%23", "a/%09", "a/%2A", "a/%0a", "a/%2")) {
            assertThat(MqttTopics.toTopic(other)).isEqualTo(other);
        }
        assertThat(MqttTopics.toQueueGroup("$share/my group/a b/#")).isEqualTo("$share/my#20group/a#20b/#");
    }

    @Test
    void everyTopicComesBackFromItsSubjectAndBothConversionsAgree() {
        Random random = new Random(1);
        String alphabet = "aab//.$é*>+# \t%20";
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
        assertThat(TopicFilter.parse(" ".repeat(MqttTopics.MAX_SPACES)).patterns())
                .hasSize(1);
        Map.of(
                        "",
                        "empty",
                        " ".repeat(MqttTopics.MAX_SPACES + 1),
                        "128 spaces",
                        "a\t",
                        "control characters",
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
