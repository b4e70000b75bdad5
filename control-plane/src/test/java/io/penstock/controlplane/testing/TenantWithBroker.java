package io.penstock.controlplane.testing;

import static io.penstock.controlplane.testing.SampleOf.json;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.TestingAnswers;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.support.sql.Sql;
import io.quarkus.test.common.http.TestHTTPResource;
import jakarta.enterprise.inject.spi.CDI;
import java.net.URI;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;

/** Base of tests in which a new tenant meets {@link TestingBroker}. Paths are below the tenant's account. */
public abstract class TenantWithBroker {
    protected final TestingBroker broker = bean(TestingBroker.class);
    protected Tenant tenant;
    protected String account;
    protected TestingAnswers answers;

    @TestHTTPResource("/")
    protected URI base;

    @BeforeEach
    public void signUp() {
        tenant = Tenant.signedUp(base, "broker");
        account = tenant.account();
        answers = broker.answers(account);
    }

    protected static <T> T bean(Class<T> type) {
        return CDI.current().select(type).get();
    }

    protected Answer get(String path) {
        return tenant.api().get(tenant.accountPath() + path);
    }

    protected Answer post(String path, String fields) {
        return tenant.api().post(tenant.accountPath() + path, json(fields));
    }

    protected Answer put(String path, String fields) {
        return tenant.api().call("PUT", tenant.accountPath() + path, json(fields), Map.of());
    }

    protected Answer patch(String path, String fields) {
        return tenant.api().patch(tenant.accountPath() + path, json(fields), "If-Match", "*");
    }

    protected Answer delete(String path) {
        return tenant.api().delete(tenant.accountPath() + path, "If-Match", "*");
    }

    protected static Answer ok(Answer answer) {
        assertThat(answer.status()).as("%s", answer.body()).isBetween(200, 299);
        return answer;
    }

    /** The field that the answer refuses, or else its error code. */
    protected static String refused(Answer answer) {
        assertThat(answer.status()).as("%s", answer.body()).isGreaterThanOrEqualTo(400);
        return answer.body().at("/invalid_parameters/0/field").asText(answer.code());
    }

    /** Compares the given fields only, also in nested objects. */
    protected static void assertHas(JsonNode actual, String fields) {
        assertThat(actual).isEqualTo(ConfigCodec.merge(actual, json(fields)));
    }

    /** Changes a configuration as a NATS client would. */
    protected void configure(String stream, String fields) {
        broker.config(account, stream).setAll(json(fields));
    }

    protected StreamInfo info(String stream) {
        return bean(JetStream.class).stream(account, stream);
    }

    protected void store(String subject, String payload, Map<String, String> headers) {
        broker.request(account, subject, headers, payload.getBytes(UTF_8));
    }

    /** The organisation's audit events with this action. */
    protected List<JsonNode> audited(String action) {
        return tenant.api()
                .get("/v1/orgs/" + tenant.org() + "/audit-events")
                .body()
                .path("data")
                .valueStream()
                .filter(event -> event.path("action").asText().equals(action))
                .toList();
    }

    /** The first column of a query that ends before its condition on the account. */
    protected List<String> select(String query) {
        return bean(Tenancy.class)
                .runAs(
                        tenant.org(),
                        _ -> bean(Sql.class).list(query + " account_id = ?1", row -> row.getString(1), account));
    }

    /** Runs a statement that ends before its condition on the account. */
    protected void force(String change) throws SQLException {
        PostgresResource.force(change + " account_id = '" + account + "'");
    }

    /** The account's one task of this kind. */
    protected DueTasks.Task task(String kind) {
        List<String> refs = select("select ref from due_task where kind = '" + kind + "' and");
        assertThat(refs).hasSize(1);
        return new DueTasks.Task(kind, refs.getFirst(), tenant.org(), account, 0);
    }
}
