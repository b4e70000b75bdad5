package io.penstock.schema.registry;

import com.google.protobuf.Descriptors.FileDescriptor;
import io.penstock.schema.Definition;
import io.penstock.schema.Incompatibility;
import io.penstock.schema.avro.AvroCompatibility;
import io.penstock.schema.avro.AvroParser;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.JsonSource;
import io.penstock.schema.json.JsonCompatibility;
import io.penstock.schema.json.JsonCompiler;
import io.penstock.schema.json.JsonType;
import io.penstock.schema.protobuf.ProtoCompatibility;
import io.penstock.schema.protobuf.ProtoLinker;
import java.util.List;
import java.util.Map;
import org.apache.avro.Schema;

/** Compares schemas for one request. All its comparisons share one budget. Not thread-safe. */
public final class Compatibility {
    /** Bounds the memory of one comparison. */
    public static final int MAX_PAIR_STEPS = 5_000_000;

    public static final int MAX_REQUEST_STEPS = 50_000_000;

    public enum Policy {
        STRICT,
        /** Assumes that writers of JSON send only the properties that their schema declares. */
        LENIENT
    }

    private final Map<Integer, Definition> known;
    private final Policy policy;
    private final Budget total = new Budget(MAX_REQUEST_STEPS);

    /** {@code known} holds the direct and indirect references of all compared schemas by id. */
    public Compatibility(Map<Integer, Definition> known, Policy policy) {
        this.known = known;
        this.policy = policy;
    }

    /** Returns the first reasons why the reader cannot read the writer's data. Throws {@link SchemaException} past a bound. */
    public List<Incompatibility> canRead(Definition reader, Definition writer) {
        if (reader.type() != writer.type()) {
            return List.of(new Incompatibility(
                    "$", "the writer's schema is " + writer.type() + ", the reader's " + reader.type()));
        }
        return Budget.bounded("compare", () -> {
            Budget budget = new Budget(MAX_PAIR_STEPS);
            List<Incompatibility> found = switch (reader.type()) {
                case AVRO -> AvroCompatibility.canRead(avro(reader, budget), avro(writer, budget), budget);
                case PROTOBUF -> ProtoCompatibility.canRead(protobuf(reader, budget), protobuf(writer, budget), budget);
                case JSON ->
                    JsonCompatibility.canRead(
                            json(reader, budget), json(writer, budget), policy == Policy.LENIENT, budget);
            };
            total.spend(budget.used());
            return found;
        });
    }

    private Schema avro(Definition schema, Budget budget) {
        return AvroParser.parse(JsonSource.read(schema.content(), budget), schema.imports(known), budget)
                .schema();
    }

    private FileDescriptor protobuf(Definition schema, Budget budget) {
        return new ProtoLinker(schema.imports(known), budget).link(schema.content());
    }

    private JsonType json(Definition schema, Budget budget) {
        return JsonCompiler.compile(JsonSource.read(schema.content(), budget), schema.imports(known), budget);
    }
}
