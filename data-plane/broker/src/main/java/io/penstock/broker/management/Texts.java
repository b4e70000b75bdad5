package io.penstock.broker.management;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.ConnectionType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The texts of questions and answers. */
final class Texts {
    /** Clients choose their names and subjects, so answers and the log hold only their beginnings. */
    static final int MAX_NAME_CHARS = 128;

    static final int MAX_SUBJECT_CHARS = 320;

    private static final int DIGITS = 19;

    private Texts() {}

    static String name(String text) {
        return cut(text, MAX_NAME_CHARS);
    }

    /** Empty for null. */
    static String cut(String text, int most) {
        if (text == null || text.length() <= most) {
            return text == null ? "" : text;
        }
        return text.substring(0, Character.isHighSurrogate(text.charAt(most - 1)) ? most - 1 : most) + "…";
    }

    /** A number as a text that sorts like it. */
    static String sortable(long number) {
        String digits = Long.toString(Math.max(0, number));
        return "0".repeat(DIGITS - digits.length()) + digits;
    }

    static String lower(String text) {
        return text == null ? "" : text.toLowerCase(Locale.ROOT);
    }

    static String kind(ConnectionType type) {
        return switch (type) {
            case LEAFNODE, LEAFNODE_WS -> "leaf";
            case WEBSOCKET -> "websocket";
            case MQTT, MQTT_WS -> "mqtt";
            default -> "client";
        };
    }

    static List<String> all(JsonNode array) {
        List<String> texts = new ArrayList<>();
        array.forEach(text -> texts.add(text.asText()));
        return texts;
    }
}
