package io.penstock.schema.check;

import io.penstock.schema.Binding;
import io.penstock.schema.Binding.Framing;
import io.penstock.schema.Bundle;
import io.penstock.schema.SchemaException;
import io.penstock.schema.SchemaType;
import io.penstock.schema.Verdict;
import io.penstock.schema.Verdict.Cause;
import io.penstock.schema.Version;
import io.penstock.schema.format.Budget;
import io.penstock.schema.format.Input;
import io.penstock.schema.format.Mismatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Checks messages against a stream's bindings. Thread-safe. */
public final class CompiledBundle {
    public static final long MAX_MEMORY_BYTES = 64L << 20;
    private static final int ENTRY_BYTES = 256;

    private record Entry(int version, CompiledSchema schema) {}

    private record Choices(Entry byDefault, Map<Integer, Entry> byId) {}

    /** Compiles one schema at a time, so that the caller can yield its thread in between. Not thread-safe. */
    public static final class Compiler {
        private final Bundle bundle;
        private final Map<Integer, CompiledSchema> compiled = new HashMap<>();
        private int next;
        private long memoryBytes;

        public Compiler(Bundle bundle) {
            this.bundle = bundle;
            bundle.schemas().values().stream()
                    .filter(Objects::nonNull)
                    .forEach(schema -> memoryBytes +=
                            ENTRY_BYTES * (1L + schema.references().size())
                                    + 2L * schema.content().length());
            bundle.bindings()
                    .forEach(binding ->
                            memoryBytes += ENTRY_BYTES + 2L * binding.filter().length());
        }

        /** Returns whether more remains to be compiled. */
        public boolean compileNext() {
            if (next < bundle.versions().size()) {
                Version version = bundle.versions().get(next);
                memoryBytes += ENTRY_BYTES + 2L * version.name().length();
                if (!compiled.containsKey(version.id())) {
                    CompiledSchema schema =
                            CompiledSchema.compile(bundle.schemas().get(version.id()), bundle.schemas());
                    compiled.put(version.id(), schema);
                    memoryBytes += schema.memoryBytes();
                }
                if (memoryBytes > MAX_MEMORY_BYTES) {
                    throw SchemaException.tooLarge("the schemas bound to a stream may take " + (MAX_MEMORY_BYTES >> 20)
                            + " MiB when compiled; delete versions that are no longer used");
                }
                next++;
            }
            return next < bundle.versions().size();
        }

        /** Returns an estimate of the heap that is in use so far. */
        public long memoryBytes() {
            return memoryBytes;
        }

        /** Compiles whatever remains. */
        public CompiledBundle result() {
            while (next < bundle.versions().size()) {
                compileNext();
            }
            return new CompiledBundle(bundle, compiled, memoryBytes);
        }
    }

    private final Bundle bundle;
    private final long memoryBytes;
    private final Map<String, Choices> byFilter = new HashMap<>();

    private CompiledBundle(Bundle bundle, Map<Integer, CompiledSchema> compiled, long memoryBytes) {
        this.bundle = bundle;
        this.memoryBytes = memoryBytes;
        Map<String, Map<Integer, Entry>> byName = new HashMap<>();
        for (Version version : bundle.versions()) {
            byName.computeIfAbsent(version.name(), _ -> new HashMap<>())
                    .put(version.id(), new Entry(version.version(), compiled.get(version.id())));
        }
        for (Binding binding : bundle.bindings()) {
            Version version = bundle.defaultVersion(binding);
            Entry entry = new Entry(version.version(), compiled.get(version.id()));
            requireMessageType(binding, entry);
            byFilter.put(binding.filter(), new Choices(entry, byName.get(binding.schema())));
        }
    }

    public static CompiledBundle compile(Bundle bundle) {
        return new Compiler(bundle).result();
    }

    private static void requireMessageType(Binding binding, Entry entry) {
        String name = binding.schema() + " v" + entry.version;
        if (binding.messageType() != null && entry.schema.type() != SchemaType.PROTOBUF) {
            throw SchemaException.invalid(
                    "message_type is only for Protobuf, and " + name + " is " + entry.schema.type());
        }
        try {
            entry.schema.open(Framing.PLAIN, binding.messageType(), new Input(new byte[0], 0, 0));
        } catch (Mismatch e) {
            throw SchemaException.invalid(name + ": " + e.getMessage());
        }
    }

    /** Refuses a new version that would turn a binding to another Protobuf message, only because that now comes first. */
    public void requireSameFirstMessage(Version added) {
        int at = bundle.versions().indexOf(added);
        if (at < 1 || !bundle.versions().get(at - 1).name().equals(added.name())) {
            return;
        }
        for (Binding binding : bundle.bindings()) {
            if (binding.framing() == Framing.PLAIN
                    && binding.messageType() == null
                    && bundle.defaultVersion(binding).equals(added)) {
                Choices choices = byFilter.get(binding.filter());
                String before = messageName(
                        choices.byId.get(bundle.versions().get(at - 1).id()), null);
                String first = messageName(choices.byDefault, null);
                if (before != null && !before.equals(first) && messageName(choices.byDefault, before) != null) {
                    throw SchemaException.invalid(
                            "the binding of %s checks the first message, which would change from %s to %s; keep the order or set its message_type"
                                    .formatted(binding.filter(), before, first));
                }
            }
        }
    }

    /** Returns the full name of the named or the first Protobuf message, or null if there is none. */
    private static String messageName(Entry entry, String messageType) {
        try {
            return entry.schema
                    .open(Framing.PLAIN, messageType, new Input(new byte[0], 0, 0))
                    .messageType();
        } catch (Mismatch e) {
            return null;
        }
    }

    public Bundle bundle() {
        return bundle;
    }

    /** Returns an estimate of the heap that the bundle and its compiled schemas keep. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /**
     * Prepares the check of a payload under one of this bundle's bindings, whatever its mode.
     *
     * @param idHeader the value of {@link Binding#ID_HEADER}, or null
     */
    public MessageCheck check(Binding binding, String idHeader, byte[] payload, int offset, int length) {
        return new MessageCheck(length, budget -> check(binding, idHeader, payload, offset, length, budget));
    }

    private Verdict check(Binding binding, String idHeader, byte[] payload, int offset, int length, Budget budget) {
        Choices choices = byFilter.get(binding.filter());
        Entry entry = choices.byDefault;
        boolean framed = binding.framing() == Framing.CONFLUENT;
        if (framed || idHeader != null) {
            int id = framed ? SchemaIds.ofPayload(payload, offset, length) : SchemaIds.ofHeader(idHeader);
            entry = choices.byId.get(id);
            if (entry == null) {
                return withoutSchema(binding, id);
            }
        }
        try {
            Input input = new Input(payload, offset, length);
            entry.schema.open(binding.framing(), binding.messageType(), input).check(input, budget);
            return Verdict.VALID;
        } catch (Mismatch e) {
            boolean wrongFraming = !framed && choices.byId.containsKey(SchemaIds.ofPayload(payload, offset, length));
            String hint =
                    wrongFraming ? "the payload seems to have Confluent framing, but the binding's is plain; " : "";
            return new Verdict.Invalid(
                    Cause.VIOLATION, binding.schema(), entry.version, e.path(), hint + e.getMessage());
        } catch (Budget.Exhausted e) {
            return new Verdict.Invalid(Cause.TOO_COSTLY, binding.schema(), entry.version, "$", e.getMessage());
        }
    }

    private static Verdict withoutSchema(Binding binding, int id) {
        if (id == SchemaIds.NONE && binding.framing() == Framing.CONFLUENT) {
            return new Verdict.Invalid(
                    Cause.VIOLATION,
                    binding.schema(),
                    0,
                    "$",
                    "Confluent framing needs a zero byte and a four-byte schema id before the data");
        }
        String rule = id == SchemaIds.NONE ? Binding.ID_HEADER + " is not a schema id" : "no version has the id " + id;
        return new Verdict.Invalid(Cause.UNKNOWN_ID, binding.schema(), 0, "$", rule);
    }
}
