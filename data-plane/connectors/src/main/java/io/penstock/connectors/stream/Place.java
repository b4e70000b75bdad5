package io.penstock.connectors.stream;

/**
 * A topic, exchange or URL that messages come from or go to.
 *
 * @param servers tells apart places of the same name; empty if the name is unique
 * @param key the routing key; empty where there is none, and null for a destination that routes by subject
 */
public record Place(String servers, String name, String key) {
    public static Place named(String uniqueName) {
        return new Place("", uniqueName, "");
    }
}
