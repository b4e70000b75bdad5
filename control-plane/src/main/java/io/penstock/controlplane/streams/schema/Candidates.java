package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryReference;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchemaInput;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.schema.Definition;
import io.penstock.schema.Incompatibility;
import io.penstock.schema.Reference;
import io.penstock.schema.SchemaType;
import io.penstock.schema.registry.Compatibility;
import io.penstock.schema.registry.ParsedSchema;
import io.penstock.schema.registry.SchemaParser;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Parses a submitted schema and compares it with registered versions. The caller has a turn of {@link SchemaWork}. */
@ApplicationScoped
class Candidates {
    private static final int MAX_REASONS = 20;

    private final Tenancy tenancy;
    private final RegistryCounters counters;
    private final SchemaVersions versions;
    private final SchemaTexts texts;
    private final SettingRows settings;
    private final SchemaWork work;

    /** What the registry held at one revision. {@code versions} includes the name's deleted ones. */
    record Basis(
            long revision,
            Settings settings,
            List<Row> versions,
            List<Row> referenced,
            Map<Integer, Definition> imports) {
        List<Row> living() {
            return versions.stream().filter(row -> !row.deleted()).toList();
        }
    }

    /** @param equalIds the ids under which the account has this schema already */
    record Candidate(String account, String name, Basis basis, SchemaTexts.Text text, List<Integer> equalIds) {
        /** The versions that have this schema, newest first. */
        Stream<Row> matches(boolean withDeleted) {
            return (withDeleted ? basis.versions() : basis.living())
                    .reversed().stream().filter(row -> equalIds.contains(row.id()));
        }
    }

    Candidates(
            Tenancy tenancy,
            RegistryCounters counters,
            SchemaVersions versions,
            SchemaTexts texts,
            SettingRows settings,
            SchemaWork work) {
        this.tenancy = tenancy;
        this.counters = counters;
        this.versions = versions;
        this.texts = texts;
        this.settings = settings;
        this.work = work;
    }

    /** @param withDeleted whether references may name deleted versions */
    Candidate parse(Scope caller, String account, String name, RegistrySchemaInput input, boolean withDeleted) {
        SchemaType type = RegistryInput.type(input);
        String source = RegistryInput.text(input);
        List<RegistryReference> given = RegistryInput.references(input);
        Basis basis = tenancy.runAs(caller.orgId(), _ -> basis(account, name, given, withDeleted));
        List<Reference> byId = new ArrayList<>();
        List<RegistryReference> byVersion = new ArrayList<>();
        for (int at = 0; at < given.size(); at++) {
            Row target = basis.referenced().get(at);
            byId.add(new Reference(given.get(at).name(), target.id()));
            byVersion.add(new RegistryReference(given.get(at).name(), target.name(), target.version()));
        }
        String context =
                "Invalid " + type + " schema" + (input.schemaType() == null ? " (no schemaType was given)" : "");
        ParsedSchema parsed =
                work.compute(context, () -> SchemaParser.parseImported(type, source, byId, basis.imports()));
        Function<ParsedSchema, Candidate> lookUp = read -> {
            SchemaTexts.Text text = new SchemaTexts.Text(read.definition(), read.text(), byVersion);
            return new Candidate(
                    account, name, basis, text, tenancy.runAs(caller.orgId(), _ -> texts.idsOf(account, text)));
        };
        Candidate lenient = lookUp.apply(parsed);
        // Only a new schema must pass the stricter rules. Serializers must still find an imported one. A JSON schema
        // that fails them may refuse valid messages, so it is new to every name that lacks it.
        boolean known = type == SchemaType.JSON
                ? lenient.matches(withDeleted).findAny().isPresent()
                : !lenient.equalIds().isEmpty();
        if (known || basis.settings().mode() == Settings.Mode.IMPORT || !SchemaParser.hasStricterRules(type, source)) {
            return lenient;
        }
        ParsedSchema strict = work.compute(context, () -> SchemaParser.parse(type, source, byId, basis.imports()));
        return strict.definition().equals(parsed.definition()) ? lenient : lookUp.apply(strict);
    }

    private Basis basis(String account, String name, List<RegistryReference> references, boolean withDeleted) {
        long revision = counters.lock(account);
        List<Row> referenced = references.stream()
                .map(one -> versions.find(account, one.subject(), one.version(), withDeleted)
                        .orElseThrow(() -> RegistryError.INVALID_SCHEMA.because(
                                "The reference '%s' names version %d of '%s'. Register that first."
                                        .formatted(one.name(), one.version(), one.subject()))))
                .toList();
        return new Basis(
                revision,
                settings.effective(account, name),
                versions.ofName(account, name),
                referenced,
                texts.withReferences(account, ids(referenced)));
    }

    /** Why the candidate may not follow these versions under these settings. Empty when it may. */
    List<String> objections(Scope caller, Candidate candidate, List<Row> earlier, Settings rules) {
        List<Row> compared = rules.level().among(earlier);
        Map<Integer, Definition> known =
                tenancy.runAs(caller.orgId(), _ -> texts.withReferences(candidate.account(), ids(compared)));
        known.putAll(candidate.basis().imports());
        return work.compute(
                "The versions cannot be compared",
                () -> compare(candidate.text().definition(), compared, known, rules));
    }

    /** Stops at the first version that is not compatible. */
    private static List<String> compare(
            Definition next, List<Row> compared, Map<Integer, Definition> known, Settings rules) {
        Compatibility compatibility = new Compatibility(known, rules.policy());
        List<String> reasons = new ArrayList<>();
        for (Row row : compared) {
            // A version that was deleted permanently in the meantime is missing.
            Definition old = known.get(row.id());
            if (old != null && rules.level().newReadsOld()) {
                describe(
                        "The new schema cannot read version " + row.version(),
                        compatibility.canRead(next, old),
                        reasons);
            }
            if (old != null && rules.level().oldReadsNew()) {
                describe(
                        "Version " + row.version() + " cannot read the new schema",
                        compatibility.canRead(old, next),
                        reasons);
            }
            if (!reasons.isEmpty()) {
                break;
            }
        }
        return reasons;
    }

    private static void describe(String direction, List<Incompatibility> found, List<String> reasons) {
        found.stream()
                .limit(MAX_REASONS)
                .forEach(one -> reasons.add(direction + " at " + one.path() + ": " + one.reason()));
    }

    private static List<Integer> ids(List<Row> rows) {
        return rows.stream().map(Row::id).toList();
    }
}
