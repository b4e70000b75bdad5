package io.penstock.accountservice.statement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.accountservice.admin.AdminKeyResource;
import io.penstock.accountservice.api.MeteringCredentialResource;
import io.penstock.accountservice.api.OperatorResource;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.CurrentStatement;
import io.quarkus.runtime.configuration.DurationConverter;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.time.Clock;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

class StatementFilterTest {
    @Test
    void refusesRoutesWithoutTheirSecretAndServesTheOthers() {
        ServiceConfig config = new SmallRyeConfigBuilder()
                .withConverter(Duration.class, 100, new DurationConverter())
                .withMapping(ServiceConfig.class)
                .withDefaultValue(
                        "penstock.statement.secret", Base64.getEncoder().encodeToString(new byte[32]))
                .withDefaultValue("penstock.keystore.dir", "unused")
                .withDefaultValue("penstock.keystore.kek-file", "unused")
                .withDefaultValue("penstock.bootstrap.dir", "unused")
                .build()
                .getConfigMapping(ServiceConfig.class);
        StatementFilter filter =
                new StatementFilter(config, new PGSimpleDataSource(), new CurrentStatement(), Clock.systemUTC());

        assertThatThrownBy(() -> filter.verifierOf(MeteringCredentialResource.class))
                .isInstanceOf(ProblemException.class)
                .hasMessage("penstock.statement.billing-secret is not set");
        assertThatThrownBy(() -> filter.verifierOf(AdminKeyResource.class))
                .hasMessage("penstock.statement.operator-secret is not set");
        assertThat(filter.verifierOf(OperatorResource.class)).isNotNull();
    }
}
