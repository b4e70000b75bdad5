package io.penstock.jetstream;

import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaType;
import io.penstock.schema.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** Bodies of {@code STREAM.SCHEMAS.SET}. */
public final class TestingSchemas {
    private TestingSchemas() {}

    /** Rejects all but integers on {@code s.>}. */
    public static String integers(long generation) {
        return request(generation, "s.>", Binding.Mode.REJECT, "{'type':'integer'}");
    }

    /** Binds one JSON schema, with the name {@code n}, the id 7 and the generation as its version. */
    public static String request(long generation, String filter, Binding.Mode mode, String schema) {
        Bundle bundle = new Bundle(
                List.of(new Binding(filter, "n", Binding.LATEST, null, Binding.Framing.PLAIN, mode)),
                List.of(new Version("n", (int) generation, 7)),
                Map.of(7, new Definition(SchemaType.JSON, Stored.json(schema), List.of())));
        return "{\"generation\":%d,\"bundle\":%s}"
                .formatted(generation, new String(bundle.encode(), StandardCharsets.UTF_8));
    }
}
