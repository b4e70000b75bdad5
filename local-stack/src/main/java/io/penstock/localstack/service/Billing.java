package io.penstock.localstack.service;

import io.penstock.localstack.home.StackException;
import io.penstock.localstack.process.Probe;
import io.penstock.localstack.process.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Plans, usage, invoices and payments. Its clock is movable, and it takes payment by bank transfer. */
public final class Billing implements Service {
    private final Stack stack;

    public Billing(Stack stack) {
        this.stack = stack;
    }

    @Override
    public String name() {
        return "billing";
    }

    @Override
    public void prepare() {
        Path catalog = stack.home().catalog();
        try {
            if (!Files.exists(catalog)) {
                Folders.copyWritable(stack.programs().catalog(), catalog);
            }
        } catch (IOException e) {
            throw new StackException("the plan catalogue cannot be copied to " + catalog + ": " + e, e);
        }
    }

    @Override
    public ProcessSpec process() {
        Map<String, String> variables = new HashMap<>();
        variables.put("QUARKUS_HTTP_HOST", "127.0.0.1");
        variables.put("QUARKUS_HTTP_PORT", Integer.toString(stack.ports().billing()));
        variables.put(
                "QUARKUS_DATASOURCE_JDBC_URL",
                "jdbc:postgresql://127.0.0.1:" + stack.ports().postgres() + "/billing");
        variables.put("QUARKUS_DATASOURCE_PASSWORD", stack.secrets().billingAppDatabase());
        variables.put("QUARKUS_FLYWAY_PASSWORD", stack.secrets().billingOwnerDatabase());
        variables.put("QUARKUS_MAILER_HOST", "127.0.0.1");
        variables.put("QUARKUS_MAILER_PORT", Integer.toString(stack.ports().smtp()));
        variables.put("PENSTOCK_PUBLIC_URL", stack.consoleUrl());
        variables.put("PENSTOCK_STATEMENT_SECRET", stack.secrets().billingStatement());
        variables.put(
                "PENSTOCK_ACCOUNT_SERVICE_URL",
                "http://127.0.0.1:" + stack.ports().accountService());
        variables.put("PENSTOCK_ACCOUNT_SERVICE_SECRET", stack.secrets().meteringStatement());
        variables.putAll(stack.brokerVariables());
        variables.put("PENSTOCK_CATALOG_FILE", stack.home().catalog().toString());
        variables.put("PENSTOCK_CLOCK_MOVABLE", "true");
        return QuarkusApplication.start(stack, name(), stack.programs().billing(), variables);
    }

    @Override
    public boolean ready() {
        return Probe.answers(stack.billingUrl() + "/q/health/ready");
    }
}
