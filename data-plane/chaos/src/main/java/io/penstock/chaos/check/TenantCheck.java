package io.penstock.chaos.check;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** I12: every value carries its account, and is seen in no other. */
public final class TenantCheck {
    private static final Pattern CANARY = Pattern.compile("canary/(\\w+)/");

    private TenantCheck() {}

    /** A value of this account. */
    public static String canary(String account, String text) {
        return "canary/" + account + "/" + text;
    }

    /** Looks at something that a client of the account got to see. */
    public static void check(String account, String where, String seen, Violations violations) {
        Matcher canary = CANARY.matcher(seen);
        while (canary.find()) {
            if (!canary.group(1).equals(account)) {
                violations.add("I12", "%s: %s saw a value of %s: %s".formatted(where, account, canary.group(1), seen));
                return;
            }
        }
    }
}
