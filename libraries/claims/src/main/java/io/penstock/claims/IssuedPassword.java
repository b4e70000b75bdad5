package io.penstock.claims;

import java.security.SecureRandom;
import java.util.regex.Pattern;

/**
 * A password that takes the place of a user's JWT and key. Nodes find the user in a {@link DeviceRecord}. The prefix
 * distinguishes it from a device's short password, which only takes the place of a bearer JWT over MQTT.
 */
public final class IssuedPassword {
    private static final String PREFIX = "psw_";
    private static final Pattern FORM = Pattern.compile(PREFIX + "[a-z2-9]{" + DeviceRecord.PASSWORD_LENGTH + "}");

    private IssuedPassword() {}

    /** The result needs no escaping in a URL or a shell. */
    public static String generate(SecureRandom random) {
        return PREFIX + DeviceRecord.newPassword(random);
    }

    /** Whether the text, which may be null, has the form of such a password. White space around it is ignored. */
    public static boolean matches(String text) {
        return text != null && FORM.matcher(text.strip()).matches();
    }

    /** Whether the text, which may be null, must be kept out of logs. */
    public static boolean occursIn(String text) {
        return text != null && FORM.matcher(text).find();
    }
}
