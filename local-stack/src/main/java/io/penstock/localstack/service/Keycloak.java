package io.penstock.localstack.service;

import io.penstock.localstack.access.StaffLogin;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.process.Java;
import io.penstock.localstack.process.Probe;
import io.penstock.localstack.process.ProcessSpec;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The identity provider: stock distribution, with the realm as code. */
public final class Keycloak implements Service {
    private static final String MEMORY =
            "-Xms64m -Xmx384m -XX:+UseSerialGC -XX:MaxMetaspaceSize=256m -XX:TieredStopAtLevel=1";

    private final Stack stack;

    public Keycloak(Stack stack) {
        this.stack = stack;
    }

    @Override
    public String name() {
        return "keycloak";
    }

    @Override
    public void prepare() {
        new KeycloakInstallation(stack).prepare();
        stack.programs().keycloakSchema().ifPresent(new Postgres(stack)::createKeycloakTables);
    }

    @Override
    public ProcessSpec process() {
        Path installed = new KeycloakInstallation(stack).folder();
        return new ProcessSpec(
                List.of(
                        installed.resolve("bin/kc.sh").toString(),
                        "start",
                        "--optimized",
                        "--import-realm",
                        "--http-enabled=true",
                        "--http-host=127.0.0.1",
                        "--http-port=" + stack.ports().keycloak(),
                        "--http-management-port=" + stack.ports().keycloakHealth(),
                        "--hostname=" + stack.signInUrl(),
                        // The control plane cannot reach a trial's public address.
                        "--hostname-backchannel-dynamic=" + stack.published().isPresent(),
                        "--cache=local",
                        // Creates each index without checking its table's size, which is slow on a first start.
                        "--spi-connections-liquibase--quarkus--index-creation-threshold=0",
                        "--db-url=jdbc:postgresql://127.0.0.1:" + stack.ports().postgres() + "/keycloak",
                        "--db-username=keycloak"),
                installed,
                environment());
    }

    private Map<String, String> environment() {
        Map<String, String> variables = new HashMap<>();
        variables.put("JAVA_HOME", Java.home().toString());
        variables.put(
                "JAVA_OPTS", MEMORY + " " + String.join(" ", stack.programs().startUpOptions(name())));
        variables.put("KC_DB_PASSWORD", stack.secrets().keycloakDatabase());
        variables.put("KC_BOOTSTRAP_ADMIN_USERNAME", "admin");
        variables.put("KC_BOOTSTRAP_ADMIN_PASSWORD", stack.secrets().keycloakAdmin());
        variables.put("PENSTOCK_CONSOLE_CLIENT_SECRET", stack.secrets().consoleClient());
        variables.put("PENSTOCK_CONTROL_PLANE_CLIENT_SECRET", stack.secrets().adminClient());
        variables.put("PENSTOCK_PUBLIC_URL", stack.consoleUrl());
        return variables;
    }

    @Override
    public boolean ready() {
        return Probe.answers("http://127.0.0.1:" + stack.ports().keycloakHealth() + "/health/ready");
    }

    @Override
    public void finishSetUp() {
        try {
            new StaffLogin(URI.create(stack.keycloakUrl()))
                    .create(stack.secrets().keycloakAdmin(), stack.secrets().staffLogin());
        } catch (StackException e) {
            // A home whose Keycloak administrator was changed must still start.
            System.err.println("penstock: the staff login could not be set up and may not work: " + e.getMessage());
        }
        try {
            RealmUpgrade.run(stack, new KeycloakInstallation(stack).folder());
        } catch (StackException e) {
            System.err.println("penstock: the realm was not updated, so signing in may not work: " + e.getMessage());
        }
    }

    /** The first start builds Keycloak and creates its schema, which can exceed five minutes on two busy cores. */
    @Override
    public Duration startLimit() {
        return Duration.ofMinutes(10);
    }
}
