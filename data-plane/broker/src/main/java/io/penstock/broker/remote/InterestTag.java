package io.penstock.broker.remote;

import io.penstock.broker.route.WireName;
import io.penstock.broker.routing.Interest;
import java.nio.charset.StandardCharsets;

/**
 * The token of {@code LS+} and {@code LS-} that says where interest comes from: {@code LEAF}, {@code %GREGION} or
 * {@code %GREGION%LLEAF}. The names are {@link WireName}s, in which only hexadecimal digits follow a percent sign. On a
 * route, a message that came over a gateway is tagged {@code %G} or {@code %GLEAF}.
 */
public final class InterestTag {
    private static final String REGION = "%G";
    private static final String LEAF = "%L";

    static final byte[] FROM_REGION = REGION.getBytes(StandardCharsets.US_ASCII);

    private InterestTag() {}

    /** Null for the interest of the sending node itself. */
    static String of(Interest interest) {
        if (interest.region() == null) {
            return interest.leafCluster();
        }
        String region = REGION + WireName.encode(interest.region());
        return interest.leafCluster() == null ? region : region + LEAF + interest.leafCluster();
    }

    /** @param tag null for none */
    public static Interest read(String tag, String account, String pattern, String queue) {
        if (tag == null || !tag.startsWith(REGION)) {
            return new Interest(account, pattern, queue, tag, null);
        }
        int leaf = tag.indexOf(LEAF);
        String region = WireName.decode(tag.substring(REGION.length(), leaf < 0 ? tag.length() : leaf));
        return new Interest(account, pattern, queue, leaf < 0 ? null : tag.substring(leaf + LEAF.length()), region);
    }
}
