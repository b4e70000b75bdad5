package io.penstock.controlplane.platform.web;

import com.fasterxml.jackson.databind.node.ObjectNode;
import jakarta.ws.rs.core.UriInfo;
import java.util.Comparator;
import java.util.List;

/** Pages of what the broker lists whole, in order of names. */
public final class Listing {
    private Listing() {}

    /** Two regions may have one name after a partition. No name contains a space. */
    private static String position(ObjectNode shown) {
        String name = shown.path("name").asText();
        return shown.hasNonNull("region") ? name + " " + shown.get("region").asText() : name;
    }

    public static Paging.Page<ObjectNode> page(Paging paging, UriInfo uri, List<ObjectNode> all) {
        List<ObjectNode> sorted =
                all.stream().sorted(Comparator.comparing(Listing::position)).toList();
        return paging.slice(paging.window(uri), sorted, Listing::position);
    }
}
