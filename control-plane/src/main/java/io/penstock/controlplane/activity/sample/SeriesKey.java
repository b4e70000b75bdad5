package io.penstock.controlplane.activity.sample;

/** Names the account itself, a stream or a consumer. What does not apply is empty. */
public record SeriesKey(String stream, String consumer) {
    public static final SeriesKey ACCOUNT = new SeriesKey("", "");

    public enum Kind {
        ACCOUNT,
        STREAM,
        CONSUMER
    }

    public static SeriesKey of(String stream) {
        return new SeriesKey(stream, "");
    }

    public Kind kind() {
        return stream.isEmpty() ? Kind.ACCOUNT : consumer.isEmpty() ? Kind.STREAM : Kind.CONSUMER;
    }

    /** Unique, since names have no slash. */
    public String text() {
        return consumer.isEmpty() ? stream : stream + "/" + consumer;
    }
}
