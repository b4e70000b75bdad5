package io.penstock.accountservice.store;

import io.quarkus.hibernate.orm.panache.PanacheRepositoryBase;
import jakarta.enterprise.context.ApplicationScoped;

/** Auth callouts in the database, by account id. */
@ApplicationScoped
public class Callouts implements PanacheRepositoryBase<CalloutEntity, String> {}
