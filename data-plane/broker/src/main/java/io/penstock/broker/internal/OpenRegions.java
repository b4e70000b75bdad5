package io.penstock.broker.internal;

import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The regions in which an account may connect and store, by the tags of its claims.
 *
 * @param names in lower case, as tags are; empty for all regions
 * @param local whether the account's JetStream in each region ignores the other regions
 */
public record OpenRegions(List<String> names, boolean local) {
    public static final OpenRegions ALL = new OpenRegions(List.of(), false);

    private static final String REGION_TAG = "penstock-region:";
    private static final String LOCAL_TAG = "penstock-region-local";

    public OpenRegions {
        names = List.copyOf(names);
    }

    public static OpenRegions of(Collection<String> tags) {
        List<String> names = tags.stream()
                .map(tag -> tag.toLowerCase(Locale.ROOT))
                .filter(tag -> tag.startsWith(REGION_TAG))
                .map(tag -> tag.substring(REGION_TAG.length()))
                .toList();
        return new OpenRegions(names, tags.contains(LOCAL_TAG));
    }

    public boolean allows(String region) {
        return names.isEmpty() || names.contains(region.toLowerCase(Locale.ROOT));
    }
}
