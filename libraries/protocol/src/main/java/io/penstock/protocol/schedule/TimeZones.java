package io.penstock.protocol.schedule;

import java.time.ZoneId;
import java.util.Set;

/** The time zones that this node knows. Applying a log must not depend on them. */
public final class TimeZones {
    private static final Set<String> NAMES = Set.copyOf(ZoneId.getAvailableZoneIds());

    /** Names of the IANA database that Java lists only as aliases. */
    private static final Set<String> FIXED = Set.of("EST", "MST", "HST");

    private TimeZones() {}

    /** The zone of an IANA name, or null. */
    public static ZoneId find(String name) {
        return NAMES.contains(name) || FIXED.contains(name) ? ZoneId.of(name, ZoneId.SHORT_IDS) : null;
    }
}
