package io.penstock.controlplane.streams.schema;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryConfig;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryConfigUpdate;
import io.penstock.controlplane.streams.schema.RegistryBodies.RegistryMode;
import io.penstock.controlplane.tenants.account.AccountAccess;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/** Reads and changes the compatibility and mode of a schema name, or of {@link SettingRows#ACCOUNT}. */
@ApplicationScoped
class SettingChanges {
    private static final List<String> UNSUPPORTED =
            List.of("alias", "compatibilityGroup", "defaultRuleSet", "overrideRuleSet");

    private final AccountAccess access;
    private final RegistryCounters counters;
    private final SettingRows rows;
    private final SchemaVersions versions;
    private final Audit audit;

    SettingChanges(
            AccountAccess access, RegistryCounters counters, SettingRows rows, SchemaVersions versions, Audit audit) {
        this.access = access;
        this.counters = counters;
        this.rows = rows;
        this.versions = versions;
        this.audit = audit;
    }

    RegistryConfig config(String account, String name, boolean inherit) {
        return access.require(account, Permission.SCHEMAS_READ, (_, _) -> {
            if (!inherit && rows.own(account, name).withMode(null).equals(Settings.UNSET)) {
                throw RegistryError.NO_COMPATIBILITY.because(inherited(name));
            }
            return config(rows.effective(account, name));
        });
    }

    private static RegistryConfig config(Settings settings) {
        return new RegistryConfig(settings.level(), settings.policy());
    }

    RegistryConfigUpdate setConfig(String account, String name, Body<RegistryConfigUpdate> body) {
        ObjectNode fields = body.object();
        UNSUPPORTED.forEach(field -> RegistryInput.refuseUnsupported(field, fields.get(field)));
        RegistryConfigUpdate form = body.read();
        // Some clients send the level under the name that a GET uses.
        String level = form.compatibility() != null
                ? form.compatibility()
                : fields.path("compatibilityLevel").textValue();
        Settings given = Settings.ofCompatibility(level, form.compatibilityPolicy());
        if (given.equals(Settings.UNSET)) {
            throw RegistryError.INVALID_COMPATIBILITY.because("Give 'compatibility' or 'compatibilityPolicy'.");
        }
        change(account, name, (own, effective) -> {
            effective.requireWritable();
            return given.orElse(own);
        });
        return new RegistryConfigUpdate(Objects.toString(given.level(), null), Objects.toString(given.policy(), null));
    }

    RegistryConfig resetConfig(String account, String name) {
        return config(change(account, name, (own, effective) -> {
            effective.requireWritable();
            return Settings.UNSET.withMode(own.mode());
        }));
    }

    RegistryMode mode(String account, String name, boolean inherit) {
        return access.require(account, Permission.SCHEMAS_READ, (_, _) -> {
            if (!inherit && rows.own(account, name).mode() == null) {
                throw RegistryError.NO_MODE.because(inherited(name));
            }
            return new RegistryMode(rows.effective(account, name).mode().name());
        });
    }

    RegistryMode setMode(String account, String name, RegistryMode form, boolean force) {
        Settings.Mode mode = RegistryInput.word(
                Settings.Mode.class,
                form.mode(),
                null,
                rule -> RegistryError.INVALID_MODE.because("mode " + rule + "."));
        if (mode == null) {
            throw RegistryError.INVALID_MODE.because("Give 'mode'.");
        }
        change(account, name, (own, effective) -> {
            if (mode == Settings.Mode.IMPORT && effective.mode() != mode && !force && hasVersions(account, name)) {
                throw RegistryError.NOT_PERMITTED.because(
                        "There are versions already, whose ids an import cannot have. Add force=true to import beside them.");
            }
            return own.withMode(mode);
        });
        return new RegistryMode(mode.name());
    }

    RegistryMode resetMode(String account, String name) {
        return new RegistryMode(
                change(account, name, (own, _) -> own.withMode(null)).mode().name());
    }

    private boolean hasVersions(String account, String name) {
        return SettingRows.ACCOUNT.equals(name)
                ? versions.count(account) > 0
                : !versions.ofName(account, name).isEmpty();
    }

    /** Derives new own settings from the own and the effective ones. Returns those that were effective before. */
    private Settings change(String account, String name, BiFunction<Settings, Settings, Settings> edit) {
        return access.require(account, (scope, _) -> {
            counters.advance(scope, account);
            Settings before = rows.effective(account, name);
            Settings own = edit.apply(rows.own(account, name), before);
            rows.put(scope, account, name, own);
            audit.success(scope, "schema_settings.updated", Registrations.path(account, name), Map.of("settings", own));
            return before;
        });
    }

    private static String inherited(String name) {
        return "'" + name + "' inherits the account's setting. Add defaultToGlobal=true to see it.";
    }
}
