package io.penstock.controlplane.platform.tenancy;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Optional;

/** Keeps which organisation and project an id belongs to, in the transaction that makes or deletes the object. */
@ApplicationScoped
public class Locator {
    private final Sql sql;

    Locator(Sql sql) {
        this.sql = sql;
    }

    /** Of the organisation itself: roles and tokens that are confined to projects do not reach it. */
    public void add(String id, String orgId) {
        insert(id, orgId, null);
    }

    /** In the project of `parentId`, which is a project or anything within one. */
    public void add(String id, String orgId, String parentId) {
        insert(id, orgId, sql.one("select project_id from resource_locator where id = ?1", Sql.TEXT, parentId));
    }

    public void addProject(String id, String orgId) {
        insert(id, orgId, id);
    }

    private void insert(String id, String orgId, String projectId) {
        sql.update("insert into resource_locator (id, org_id, project_id) values (?1, ?2, ?3)", id, orgId, projectId);
    }

    /** In a worker's transaction; empty for an account that has been purged. */
    public Optional<String> organizationOfAccount(String account) {
        sql.execute("select set_config('app.account_id', ?1, true)", account);
        return sql.first("select org_id from resource_locator where id = ?1", Sql.TEXT, account);
    }

    public void remove(String id) {
        sql.update("delete from resource_locator where id = ?1", id);
    }
}
