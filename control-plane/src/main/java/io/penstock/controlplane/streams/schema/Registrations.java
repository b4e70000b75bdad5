package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.RegistryPaths;
import io.penstock.controlplane.streams.schema.Candidates.Candidate;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistrySchemaInput;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.schema.Definition;
import io.penstock.schema.Version;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Adds versions. The checks run outside a transaction, and start over if the registry changed before the commit. */
@ApplicationScoped
class Registrations {
    private static final int MAX_VERSIONS_PER_NAME = 1_000;
    private static final int MAX_VERSIONS = 20_000;

    private final AccountAccess access;
    private final SchemaWork work;
    private final Candidates candidates;
    private final RegistryCounters counters;
    private final SchemaTexts texts;
    private final SchemaVersions versions;
    private final Bundles bundles;
    private final BindingRows bindings;
    private final Pool pool;
    private final Audit audit;
    private final Clock clock;

    Registrations(
            AccountAccess access,
            SchemaWork work,
            Candidates candidates,
            RegistryCounters counters,
            SchemaTexts texts,
            SchemaVersions versions,
            Bundles bundles,
            BindingRows bindings,
            Pool pool,
            Audit audit,
            Clock clock) {
        this.access = access;
        this.work = work;
        this.candidates = candidates;
        this.counters = counters;
        this.texts = texts;
        this.versions = versions;
        this.bundles = bundles;
        this.bindings = bindings;
        this.pool = pool;
        this.audit = audit;
        this.clock = clock;
    }

    /** Returns the version that has this schema, which is new unless the name had one already. */
    Row register(Scope caller, String account, String name, RegistrySchemaInput input) {
        // Clients send 0 or -1 for a number that they leave to the registry.
        Optional<Integer> id = Optional.ofNullable(input.id()).filter(given -> given > 0);
        Optional<Integer> version = Optional.ofNullable(input.version()).filter(given -> given > 0);
        return work.untilCommitted(caller, () -> {
            Candidate candidate = candidates.parse(caller, account, name, input, false);
            return candidate
                    .matches(false)
                    .filter(row -> id.orElse(row.id()) == row.id() && version.orElse(row.version()) == row.version())
                    .findFirst()
                    .or(() -> add(caller, candidate, id, version));
        });
    }

    private Optional<Row> add(
            Scope caller, Candidate candidate, Optional<Integer> givenId, Optional<Integer> givenVersion) {
        Settings settings = candidate.basis().settings();
        settings.requireWritable();
        boolean imported = settings.mode() == Settings.Mode.IMPORT;
        if (imported != givenId.isPresent()) {
            throw RegistryError.NOT_PERMITTED.because(
                    imported
                            ? "The mode is IMPORT. Give the schema's id, or set the mode to READWRITE."
                            : "An id can be given only in the mode IMPORT.");
        }
        int version = number(candidate.basis().versions(), givenVersion, imported);
        if (!imported) {
            requireCompatible(caller, candidate);
        }
        Optional<Integer> id = givenId.or(() -> candidate.equalIds().stream().findFirst());
        // A new id is not known yet. The longest one stands in for it, so the real bundle is no larger.
        Version planned = new Version(candidate.name(), version, id.orElse(Integer.MAX_VALUE));
        Map<Integer, Definition> schemas = new HashMap<>(candidate.basis().imports());
        schemas.put(planned.id(), candidate.text().definition());
        bundles.requireUsableAfter(
                caller,
                candidate.account(),
                candidate.name(),
                new Bundles.Change(List.of(planned), schemas, List.of()));
        return access.require(
                candidate.account(),
                (scope, _) ->
                        counters.lock(candidate.account()) == candidate.basis().revision()
                                ? Optional.of(commit(scope, candidate, id, version))
                                : Optional.empty());
    }

    private static int number(List<Row> existing, Optional<Integer> given, boolean imported) {
        if (existing.size() >= MAX_VERSIONS_PER_NAME) {
            throw tooMany("A schema name", MAX_VERSIONS_PER_NAME);
        }
        long next = existing.isEmpty() ? 1 : existing.getLast().version() + 1L;
        long number = given.map(Long::valueOf).orElse(next);
        if (!imported && number != next) {
            throw RegistryError.NOT_PERMITTED.because(
                    "The next version is " + next + ". Another one can be given only in the mode IMPORT.");
        }
        if (number > Integer.MAX_VALUE) {
            throw RegistryError.INVALID_VERSION.because("The name has the highest possible version. Use another name.");
        }
        if (existing.stream().anyMatch(row -> row.version() == number)) {
            throw RegistryError.ID_MISMATCH.because("Version " + number + " is deleted, or has another schema or id.");
        }
        return (int) number;
    }

    private void requireCompatible(Scope caller, Candidate candidate) {
        Settings settings = candidate.basis().settings();
        List<String> reasons =
                candidates.objections(caller, candidate, candidate.basis().living(), settings);
        if (!reasons.isEmpty()) {
            throw ProblemException.conflict("The schema is incompatible with '%s' under %s. %s"
                            .formatted(candidate.name(), settings.level(), String.join("; ", reasons)))
                    .param("messages", reasons);
        }
    }

    private Row commit(Scope scope, Candidate candidate, Optional<Integer> knownId, int version) {
        String account = candidate.account();
        long revision = counters.advance(scope, account);
        long count = versions.count(account);
        pool.room(scope).requireOneMoreInAccount(Limit.SCHEMA_VERSIONS, count);
        if (count >= MAX_VERSIONS) {
            throw tooMany("An account", MAX_VERSIONS);
        }
        int id = knownId.orElseGet(() -> counters.takeId(account));
        if (!candidate.equalIds().contains(id)) {
            texts.add(scope, account, id, candidate.text());
            counters.markTaken(account, id);
        }
        Row row = new Row(candidate.name(), version, id, false, revision, clock.instant());
        versions.add(scope, account, row);
        bindings.versionsChanged(scope, account, row.name(), revision);
        audit.success(
                scope,
                "schema.registered",
                path(account, row.name()),
                Audit.named(row.name(), Map.of("version", version, "id", id)));
        return row;
    }

    /** The resource of audit events. */
    static String path(String account, String name) {
        return RegistryPaths.BASE.replace("{account}", account)
                + (name.isEmpty() ? "" : "/subjects/" + Names.inPath(name));
    }

    private static ProblemException tooMany(String owner, int most) {
        return RegistryError.TOO_LARGE.because(
                owner + " has at most " + most + " versions. Delete old ones, and again with permanent=true.");
    }
}
