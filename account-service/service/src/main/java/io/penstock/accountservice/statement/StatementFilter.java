package io.penstock.accountservice.statement;

import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.statement.SharedUsedStatements;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementVerifier;
import io.penstock.statement.UsedStatements;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.CurrentStatement;
import io.quarkus.runtime.Startup;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.container.ContainerRequestContext;
import java.io.IOException;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import javax.sql.DataSource;
import org.jboss.resteasy.reactive.server.ServerRequestFilter;
import org.jboss.resteasy.reactive.server.SimpleResourceInfo;

/** Lets only requests through that carry a valid statement of the one caller that the resource is for. */
@Startup
@ApplicationScoped
class StatementFilter {
    private static final String BILLING_SECRET = "penstock.statement.billing-secret";
    private static final String OPERATOR_SECRET = "penstock.statement.operator-secret";
    private static final String CONNECTORS_SECRET = "penstock.statement.connectors-secret";

    private final StatementVerifier controlPlane;

    private final Optional<StatementVerifier> billing;
    private final Optional<StatementVerifier> operator;
    private final Optional<StatementVerifier> connectors;
    private final CurrentStatement current;
    private final Clock clock;

    StatementFilter(ServiceConfig config, DataSource database, CurrentStatement current, Clock clock) {
        ServiceConfig.Statement settings = config.statement();
        UsedStatements used = new SharedUsedStatements(database, "account_service.used_statement");
        BiFunction<String, List<StatementSecret>, StatementVerifier> verifier = (issuer, secrets) ->
                new StatementVerifier(issuer, secrets, settings.maxAge(), settings.clockSkew(), used);
        this.controlPlane = verifier.apply(
                "control-plane",
                StatementSecret.accepted("penstock.statement.secret", settings.secret(), settings.secretAlternate()));
        this.billing = settings.billingSecret()
                .map(secret -> verifier.apply(
                        "billing",
                        StatementSecret.accepted(BILLING_SECRET, secret, settings.billingSecretAlternate())));
        this.operator = settings.operatorSecret()
                .map(secret -> verifier.apply(
                        "operator",
                        StatementSecret.accepted(OPERATOR_SECRET, secret, settings.operatorSecretAlternate())));
        this.connectors = settings.connectorsSecret()
                .map(secret -> verifier.apply(
                        ConnectorNames.ISSUER,
                        StatementSecret.accepted(CONNECTORS_SECRET, secret, settings.connectorsSecretAlternate())));
        this.current = current;
        this.clock = clock;
    }

    /** Chosen by the matched resource, since one resource has many spellings of its path. */
    StatementVerifier verifierOf(Class<?> resource) {
        if (resource.isAnnotationPresent(CalledByBilling.class)) {
            return billing.orElseThrow(
                    () -> ProblemException.of(503, "billing_not_configured", BILLING_SECRET + " is not set"));
        }
        if (resource.isAnnotationPresent(CalledByOperator.class)) {
            return operator.orElseThrow(
                    () -> ProblemException.of(401, "operator_not_configured", OPERATOR_SECRET + " is not set"));
        }
        if (resource.isAnnotationPresent(CalledByConnectors.class)) {
            return connectors.orElseThrow(
                    () -> ProblemException.of(503, "connectors_not_configured", CONNECTORS_SECRET + " is not set"));
        }
        return controlPlane;
    }

    @ServerRequestFilter
    void check(ContainerRequestContext context, SimpleResourceInfo resource) throws IOException {
        if (resource.getResourceClass().isAnnotationPresent(CalledByAnyone.class)) {
            return;
        }
        current.verify(context, verifierOf(resource.getResourceClass()), clock);
    }
}
