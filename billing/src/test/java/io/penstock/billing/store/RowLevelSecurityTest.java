package io.penstock.billing.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.billing.testing.BillingTest;
import io.penstock.billing.testing.Database;
import io.quarkus.test.junit.QuarkusTest;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Test;

@QuarkusTest
class RowLevelSecurityTest extends BillingTest {
    @Test
    void everyTableForcesRowLevelSecurity() {
        List<String> open = transactions.worker(() -> sql.list("""
                select relname from pg_class
                where relnamespace = 'billing'::regnamespace and relkind in ('r', 'p') and not relforcerowsecurity
                """, row -> row.getString(1)));

        assertThat(open).containsExactly("flyway_schema_history");
    }

    @Test
    void tenantSeesAndWritesOnlyItsOwnRows() {
        Org own = newOrg();
        Org other = newOrg();
        List<String> tables = transactions.worker(() -> sql.list(
                "select table_name from information_schema.columns where table_schema = 'billing' and column_name = 'org_id'",
                row -> row.getString(1)));

        assertThat(tables).contains("customer", "account");
        for (String table : tables) {
            String foreignRows = "select org_id from " + table + " where org_id <> ?";
            assertThat(transactions.tenant(own.id(), () -> sql.list(foreignRows, row -> row.getString(1), own.id())))
                    .as(table)
                    .isEmpty();
        }
        assertThatThrownBy(() -> transactions.tenant(
                        own.id(), () -> sql.update("insert into project values ('proj_x', ?, 'x')", other.id())))
                .hasMessageContaining("row-level security");
    }

    @Test
    void connectionWithoutASettingSeesNothing() throws Exception {
        newOrg();
        try (Connection connection = Database.connect("billing_app");
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("select org_id from customer")) {
            assertThat(rows.next()).isFalse();
        }
    }
}
