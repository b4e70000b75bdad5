package io.penstock.schema;

import io.penstock.schema.Binding.Framing;
import io.penstock.schema.check.CompiledBundle;
import io.penstock.schema.check.MessageCheck;
import io.penstock.schema.registry.Compatibility;
import io.penstock.schema.registry.SchemaParser;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Registers and binds schemas as the control plane does. Single quotes in a sample stand for double quotes. */
final class Samples {
    private Samples() {}

    static String quoted(String text) {
        return text.replace('\'', '"');
    }

    static String resource(String name) {
        try (InputStream in = Samples.class.getResourceAsStream("/" + name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Definition parse(SchemaType type, String text) {
        return parse(type, text, Map.of());
    }

    static Definition parse(SchemaType type, String text, Map<Integer, Definition> known, Reference... references) {
        return SchemaParser.parse(type, quoted(text), List.of(references), known)
                .definition();
    }

    /** Binds the schema as version 1 of the name s, with id 100. */
    static CompiledBundle bound(Definition schema, Map<Integer, Definition> known, Framing framing, String message) {
        Map<Integer, Definition> all = new HashMap<>(known);
        all.put(100, schema);
        Binding binding = new Binding(">", "s", Binding.LATEST, message, framing, Binding.Mode.REJECT);
        return CompiledBundle.compile(new Bundle(List.of(binding), List.of(new Version("s", 1, 100)), all));
    }

    static CompiledBundle bound(Definition schema) {
        return bound(schema, Map.of(), Framing.PLAIN, null);
    }

    /** Returns "valid" or the refusal. The payload is passed as a slice of a larger array. */
    static String check(CompiledBundle bundle, byte[] payload) {
        byte[] padded = new byte[payload.length + 6];
        System.arraycopy(payload, 0, padded, 3, payload.length);
        return describe(bundle.check(bundle.bundle().bindingFor("a"), null, padded, 3, payload.length));
    }

    static String check(CompiledBundle bundle, String json) {
        return check(bundle, quoted(json).getBytes(StandardCharsets.UTF_8));
    }

    /** Runs a check to its end. */
    static String describe(MessageCheck check) {
        Verdict verdict = null;
        while (verdict == null) {
            verdict = check.nextTurn();
        }
        return verdict instanceof Verdict.Invalid invalid ? invalid.description() : "valid";
    }

    /** Returns "none" or the incompatibilities. */
    static String problems(Definition reader, Definition writer, Map<Integer, Definition> known) {
        List<Incompatibility> found = new Compatibility(known, Compatibility.Policy.STRICT).canRead(reader, writer);
        return found.isEmpty()
                ? "none"
                : found.stream().map(one -> one.path() + ": " + one.reason()).collect(Collectors.joining("\n"));
    }

    static String problems(Definition reader, Definition writer) {
        return problems(reader, writer, Map.of());
    }
}
