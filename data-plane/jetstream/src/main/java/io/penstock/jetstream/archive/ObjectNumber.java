package io.penstock.jetstream.archive;

import java.util.HexFormat;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Orders a stream's objects by when they were begun. It is part of their names: {@code folder/epoch-serial-random}. */
record ObjectNumber(long epoch, long serial) {
    private static final Pattern NAME = Pattern.compile("[^/]+/(\\d{1,18})-(\\d{1,18})-\\p{XDigit}{8}");

    String name(String folder, Random random) {
        return folder + epoch + "-" + serial + "-" + HexFormat.of().toHexDigits(random.nextInt());
    }

    /** Whether the named object has a lower number. False for a name that no archiver made. */
    boolean isAfter(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return false;
        }
        long otherEpoch = Long.parseLong(parts.group(1));
        return otherEpoch < epoch || (otherEpoch == epoch && Long.parseLong(parts.group(2)) < serial);
    }
}
