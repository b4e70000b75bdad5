package io.penstock.billing.web;

import io.penstock.statement.Statement;
import jakarta.enterprise.context.RequestScoped;

/** The principal for whom the control plane makes the current request. */
@RequestScoped
public class Caller {
    private Statement statement;

    void set(Statement verified) {
        statement = verified;
    }

    /** The principal's id. */
    public String id() {
        return statement.subject();
    }
}
