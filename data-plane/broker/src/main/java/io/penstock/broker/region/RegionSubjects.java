package io.penstock.broker.region;

/** The subjects that never cross a gateway, because each region runs a JetStream of its own. Pure. */
public final class RegionSubjects {
    private static final String API = "$JS.API.";

    private RegionSubjects() {}

    /** Whether messages of this subject, and interest in this pattern, stay in their region. */
    public static boolean staysInside(String subject) {
        if (subject.startsWith(API)) {
            // A stream or consumer takes these itself, in whichever region it lives.
            return !subject.startsWith("CONSUMER.MSG.NEXT.", API.length())
                    && !subject.startsWith("DIRECT.GET.", API.length());
        }
        return subject.startsWith("$NRG.");
    }
}
