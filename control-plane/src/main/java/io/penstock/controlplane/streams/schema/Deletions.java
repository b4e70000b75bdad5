package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.streams.schema.SchemaVersions.Row;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.schema.Version;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Deletes versions in two steps: the first hides them, and the permanent one frees their room. */
@ApplicationScoped
class Deletions {
    private final AccountAccess access;
    private final SchemaWork work;
    private final RegistryCounters counters;
    private final SchemaVersions versions;
    private final SchemaTexts texts;
    private final SettingRows settings;
    private final BindingRows bindings;
    private final Bundles bundles;
    private final BindingQueue queue;
    private final Audit audit;

    private record Plan(long revision, List<Row> rows) {}

    Deletions(
            AccountAccess access,
            SchemaWork work,
            RegistryCounters counters,
            SchemaVersions versions,
            SchemaTexts texts,
            SettingRows settings,
            BindingRows bindings,
            Bundles bundles,
            BindingQueue queue,
            Audit audit) {
        this.access = access;
        this.work = work;
        this.counters = counters;
        this.versions = versions;
        this.texts = texts;
        this.settings = settings;
        this.bindings = bindings;
        this.bundles = bundles;
        this.queue = queue;
        this.audit = audit;
    }

    List<Integer> deleteName(String account, String name, boolean permanent) {
        return delete(account, name, permanent, () -> {
            List<Row> all = versions.require(account, name, true);
            List<Row> living = all.stream().filter(row -> !row.deleted()).toList();
            requireOrder(living.isEmpty(), permanent, RegistryError.NAME_DELETED, RegistryError.NAME_NOT_DELETED);
            return permanent ? all : living;
        });
    }

    int deleteVersion(String account, String name, int version, boolean permanent) {
        Supplier<List<Row>> chosen = () -> {
            Row row = versions.require(account, name, version, permanent || version != RegistryInput.LATEST);
            requireOrder(row.deleted(), permanent, RegistryError.VERSION_DELETED, RegistryError.VERSION_NOT_DELETED);
            return List.of(row);
        };
        return delete(account, name, permanent, chosen).getFirst();
    }

    private static void requireOrder(boolean deleted, boolean permanent, RegistryError again, RegistryError early) {
        if (deleted != permanent) {
            throw deleted
                    ? again.because("It is deleted already. Add permanent=true to remove it for good.")
                    : early.because("Delete it without permanent=true first.");
        }
    }

    private List<Integer> delete(String account, String name, boolean permanent, Supplier<List<Row>> chosen) {
        Scope caller = access.require(account);
        List<Integer> deleted = work.untilCommitted(caller, () -> {
            Plan plan = access.require(account, (_, _) -> {
                Plan made = new Plan(counters.lock(account), chosen.get());
                settings.effective(account, name).requireWritable();
                requireUnreferenced(account, made.rows(), permanent);
                requireUnbound(account, name, made.rows());
                return made;
            });
            if (!permanent) {
                // The version that becomes the latest may lack a binding's message type.
                List<Version> removed = plan.rows().stream().map(Row::inBundle).toList();
                bundles.requireUsableAfter(caller, account, name, new Bundles.Change(List.of(), Map.of(), removed));
            }
            return access.require(
                    account,
                    (scope, _) -> counters.lock(account) == plan.revision()
                            ? Optional.of(commit(scope, account, name, plan.rows(), permanent))
                            : Optional.empty());
        });
        queue.sendChanges(caller.orgId(), account, name);
        return deleted;
    }

    /** A deleted version can still be read by id, so it keeps its references from a permanent deletion. */
    private void requireUnreferenced(String account, List<Row> rows, boolean permanent) {
        for (Row user : versions.referringTo(account, rows)) {
            if ((permanent || !user.deleted()) && !rows.contains(user)) {
                throw RegistryError.IN_USE.because("It is referenced by " + user.words() + ". Delete that "
                        + (permanent ? "permanently " : "") + "first.");
            }
        }
    }

    private void requireUnbound(String account, String name, List<Row> rows) {
        boolean last = rows.containsAll(versions.ofNames(account, List.of(name), false));
        Set<Integer> numbers = rows.stream().map(Row::version).collect(Collectors.toSet());
        for (BindingEntity bound : bindings.using(account, name)) {
            if (last
                    || bound.parsed().stream()
                            .anyMatch(one -> one.schema().equals(name) && numbers.contains(one.version()))) {
                throw RegistryError.IN_USE
                        .because("Stream " + bound.stream + " is bound to it. Change that stream's bindings first.")
                        .param("stream", bound.stream);
            }
        }
    }

    private List<Integer> commit(Scope scope, String account, String name, List<Row> rows, boolean permanent) {
        long revision = counters.advance(scope, account);
        versions.delete(account, rows, permanent);
        if (permanent) {
            texts.removeIfUnused(account, rows.stream().map(Row::id).toList());
        } else {
            bindings.versionsChanged(scope, account, name, revision);
        }
        if (versions.find(account, name, RegistryInput.LATEST, false).isEmpty()) {
            settings.put(scope, account, name, Settings.UNSET);
        }
        List<Integer> numbers = rows.stream().map(Row::version).toList();
        audit.success(
                scope,
                "schema.deleted",
                Registrations.path(account, name),
                Audit.named(name, Map.of("versions", numbers, "permanent", permanent)));
        return numbers;
    }
}
