package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.Definition;
import io.penstock.schema.Version;
import io.penstock.schema.check.CompiledBundle;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Assembles what a stream needs to check messages: its bindings, the bound names' versions, and their schemas. */
@ApplicationScoped
class Bundles {
    /** What one change may compile, over all streams. */
    private static final long MAX_COMPILED_BYTES = 64 << 20;

    private final Tenancy tenancy;
    private final RegistryCounters counters;
    private final SchemaVersions versions;
    private final SchemaTexts texts;
    private final BindingRows rows;
    private final SchemaWork work;

    /** A change of versions that is not committed yet. {@code schemas} has those of the added versions. */
    record Change(List<Version> added, Map<Integer, Definition> schemas, List<Version> removed) {
        static final Change NONE = new Change(List.of(), Map.of(), List.of());
    }

    record Parts(long revision, List<Binding> bindings, List<Version> versions, Map<Integer, Definition> schemas) {
        /** @throws SchemaException if the parts do not fit together */
        Bundle bundle() {
            return new Bundle(bindings, versions, schemas);
        }

        CompiledBundle compile() {
            return CompiledBundle.compile(Bundle.decode(bundle().encode()));
        }
    }

    Bundles(
            Tenancy tenancy,
            RegistryCounters counters,
            SchemaVersions versions,
            SchemaTexts texts,
            BindingRows rows,
            SchemaWork work) {
        this.tenancy = tenancy;
        this.counters = counters;
        this.versions = versions;
        this.texts = texts;
        this.rows = rows;
        this.work = work;
    }

    /** Runs in the caller's transaction. */
    Parts load(String account, List<Binding> bindings, Change change) {
        long revision = counters.lock(account);
        List<Version> bound = versions.ofNames(account, BindingEntity.namesOf(bindings), false).stream()
                .map(Row::inBundle)
                .filter(version -> !change.removed().contains(version))
                .collect(Collectors.toCollection(ArrayList::new));
        Map<Integer, Definition> schemas =
                texts.withReferences(account, bound.stream().map(Version::id).toList());
        bound.addAll(change.added());
        schemas.putAll(change.schemas());
        return new Parts(revision, bindings, bound, schemas);
    }

    /** Whether the registry has every version of a bundle, with the same schema. Runs in the caller's transaction. */
    boolean isKnown(String account, Bundle bundle) {
        Set<Version> known = versions.ofNames(account, BindingEntity.namesOf(bundle.bindings()), true).stream()
                .map(Row::inBundle)
                .collect(Collectors.toSet());
        return known.containsAll(bundle.versions())
                && texts.withReferences(account, bundle.schemas().keySet()).equals(bundle.schemas());
    }

    /** Refuses a change of a name that a bound stream could not take. The caller has a turn of {@link SchemaWork}. */
    void requireUsableAfter(Scope caller, String account, String name, Change change) {
        Set<List<Binding>> checked = new HashSet<>();
        long bytes = 0;
        for (BindingEntity row : tenancy.runAs(caller.orgId(), _ -> rows.using(account, name))) {
            List<Binding> bindings = row.parsed();
            if (!checked.add(shape(bindings))) {
                continue;
            }
            if (bytes > MAX_COMPILED_BYTES) {
                // The stream's leader makes the same checks, and its refusal shows in the state of the bindings.
                return;
            }
            Parts parts = tenancy.runAs(caller.orgId(), _ -> load(account, bindings, change));
            bytes += work.compute("Stream " + row.stream + " is bound to this name and cannot take the change", () -> {
                        CompiledBundle compiled = parts.compile();
                        change.added().forEach(compiled::requireSameFirstMessage);
                        return compiled;
                    })
                    .memoryBytes();
        }
    }

    /** Bindings that differ only in the letters of their filters give bundles that are equally large and valid. */
    private static List<Binding> shape(List<Binding> bindings) {
        return bindings.stream()
                .map(one -> new Binding(
                        "x".repeat(one.filter().length()),
                        one.schema(),
                        one.version(),
                        one.messageType(),
                        one.framing(),
                        one.mode()))
                .toList();
    }
}
