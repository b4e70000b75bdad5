package io.penstock.controlplane.platform.tenancy;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Optional;

/** Keeps which organisation and project an id belongs to, in the transaction that makes or deletes the object. */
@ApplicationScoped
public class Locator {
    private final EntityManager database;

    Locator(EntityManager database) {
        this.database = database;
    }

    /** Of the organisation itself: roles and tokens that are confined to projects do not reach it. */
    public void add(String id, String orgId) {
        insert(id, orgId, null);
    }

    /** In the project of `parentId`, which is a project or anything within one. */
    public void add(String id, String orgId, String parentId) {
        Object project = database.createNativeQuery("select project_id from resource_locator where id = ?1")
                .setParameter(1, parentId)
                .getSingleResult();
        insert(id, orgId, (String) project);
    }

    public void addProject(String id, String orgId) {
        insert(id, orgId, id);
    }

    private void insert(String id, String orgId, String projectId) {
        database.createNativeQuery("insert into resource_locator (id, org_id, project_id) values (?1, ?2, ?3)")
                .setParameter(1, id)
                .setParameter(2, orgId)
                .setParameter(3, projectId)
                .executeUpdate();
    }

    /** In a worker's transaction; empty for an account that has been purged. */
    public Optional<String> organizationOfAccount(String account) {
        database.createNativeQuery("select set_config('app.account_id', ?1, true)")
                .setParameter(1, account)
                .getSingleResult();
        List<?> found = database.createNativeQuery("select org_id from resource_locator where id = ?1")
                .setParameter(1, account)
                .getResultList();
        return found.stream().findFirst().map(String.class::cast);
    }

    public void remove(String id) {
        database.createNativeQuery("delete from resource_locator where id = ?1")
                .setParameter(1, id)
                .executeUpdate();
    }
}
