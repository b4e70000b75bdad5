package io.penstock.controlplane.streams.schema;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.schema.registry.Compatibility;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;

/** Stores {@link Settings}, in the caller's transaction. */
@ApplicationScoped
class SettingRows {
    /** Stands for the whole account in place of a schema name. */
    static final String ACCOUNT = "";

    private static final int MAX_ROWS = 10_000;

    private final Sql sql;

    SettingRows(Sql sql) {
        this.sql = sql;
    }

    Settings own(String account, String name) {
        return sql.first(
                        "select compatibility, policy, mode from schema_setting where account_id = ?1 and name = ?2",
                        row -> new Settings(
                                constant(Settings.Level.class, row.getString(1)),
                                constant(Compatibility.Policy.class, row.getString(2)),
                                constant(Settings.Mode.class, row.getString(3))),
                        account,
                        name)
                .orElse(Settings.UNSET);
    }

    Settings effective(String account, String name) {
        return own(account, name).orElse(own(account, ACCOUNT)).orElse(Settings.DEFAULT);
    }

    void put(Scope scope, String account, String name, Settings settings) {
        sql.update("delete from schema_setting where account_id = ?1 and name = ?2", account, name);
        if (settings.equals(Settings.UNSET)) {
            return;
        }
        if (sql.one("select count(*) from schema_setting where account_id = ?1", Sql.LONG, account) >= MAX_ROWS) {
            throw RegistryError.TOO_LARGE.because("At most " + MAX_ROWS + " schema names have settings of their own.");
        }
        sql.update(
                "insert into schema_setting (account_id, name, org_id, compatibility, policy, mode) values (?, ?, ?, ?, ?, ?)",
                account,
                name,
                scope.orgId(),
                settings.level(),
                settings.policy(),
                settings.mode());
    }

    private static <E extends Enum<E>> E constant(Class<E> type, String name) {
        return name == null ? null : Enum.valueOf(type, name);
    }
}
