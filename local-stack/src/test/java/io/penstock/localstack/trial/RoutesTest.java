package io.penstock.localstack.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Published;
import io.penstock.localstack.trial.Routes.Answer;
import io.penstock.localstack.trial.Routes.Forward;
import io.penstock.localstack.trial.Routes.Redirect;
import io.penstock.localstack.trial.Routes.Request;
import io.penstock.localstack.trial.Routes.Route;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RoutesTest {
    private static final Ports PORTS = Ports.defaults(1, 1);

    private final Routes routes = new Routes(Published.DEFAULT, PORTS, "secret");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/",
                "/auth/login",
                "/mailbox",
                "/v1/buckets/b/objects/a%2Fb.txt",
                "/v1/buckets/b/objects/a//b",
                "/v1/buckets/b/keys/..a"
            })
    void sendsTheConsoleAndRestToTheControlPlane(String path) {
        assertThat(call(path)).isEqualTo(new Forward(PORTS.console(), path + "?a=b"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/realms/penstock/protocol/openid-connect/auth",
                "/realms/penstock/.well-known/openid-configuration",
                "/realms/penstock/login-actions/authenticate",
                "/resources/x1/common/keycloak/img/favicon.ico",
                "/realms/penstock/broker/org_1-a/endpoint",
                "/resources/x1/login/penstock/css/penstock.css"
            })
    void sendsSignInToKeycloak(String path) {
        assertThat(call(path)).isEqualTo(new Forward(PORTS.keycloak(), path + "?a=b"));
    }

    @ParameterizedTest
    @CsvSource({
        "/admin, 404",
        "/admin/realms/penstock/users, 404",
        "/realms/master/protocol/openid-connect/token, 404",
        "/realms/penstock2, 404",
        "/realms/penstock/protocol/saml, 404",
        "/realms/penstock/protocol/saml/resolve, 404",
        "/realms/penstock/protocol/saml;a/descriptor, 404",
        "/realms/penstock/protocol/%73aml, 404",
        "/realms/penstock/protocol/openid-connect/../saml, 400",
        "/realms/penstock/clients-registrations/saml2-entity-descriptor, 404",
        "/realms/penstock/account, 404",
        "/resources/x1/login/invented/css/login.css, 404",
        "/resources/x1/LOGIN/penstock/css/penstock.css, 404",
        "/resources/x1/admin/keycloak.v2/assets/main.js, 404",
        "/resources/penstock/login/en, 404",
        "/realms/penstock/..%2Fmaster, 404",
        "/realms/penstock/../master, 400",
        "/resources/%2E%2e/admin, 400",
        "/resources/..;a/admin, 400",
        "/v1/../internal/v1, 400",
        "//internal/v1, 400",
        "/%69nternal/v1, 400",
        "/internal/v1/connector-workers/w/heartbeat, 404",
        "/q/health, 404",
        "/mail, 403",
        "/mail/api/messages, 403",
        "/mail/secre/api/messages, 403",
        "/mail/secrets/, 403"
    })
    void keepsTheRestInside(String path, int status) {
        assertThat(status(call(path))).isEqualTo(status);
    }

    @Test
    void opensTheMailPageToItsSecret() {
        assertThat(call("/mail/secret/api/messages")).isEqualTo(new Forward(PORTS.mail(), "/api/messages"));
        assertThat(call("/mail/secret")).isEqualTo(new Redirect("/mail/secret/"));
    }

    @Test
    void leadsABrowserFromAnotherNameOfThisMachineToThePublicAddress() {
        assertThat(routes.of(new Request("127.0.0.1", 8080, "/signup", "?a=b", true), true))
                .isEqualTo(new Redirect("http://localhost:8080/signup?a=b"));
    }

    @ParameterizedTest
    @CsvSource({"localhost, 18080", "trial.example, 8080"})
    void tellsABrowserAtAnotherAddressTheSettingButServesRest(String host, int port) {
        assertThat(routes.of(new Request(host, port, "/", "", true), true))
                .isInstanceOfSatisfying(
                        Answer.class,
                        answer ->
                                assertThat(answer.text()).contains("PENSTOCK_PUBLIC_URL=http://" + host + ":" + port));
        assertThat(routes.of(new Request(host, port, "/v1/me", "", false), true))
                .isInstanceOf(Forward.class);
    }

    @Test
    void holdsBrowsersAndTheHealthCheckUntilItIsReady() {
        assertThat(status(routes.of(new Request("localhost", 8080, "/", "", true), false)))
                .isEqualTo(503);
        assertThat(status(routes.of(new Request("localhost", 8080, "/healthz", "", false), false)))
                .isEqualTo(503);
        assertThat(status(call("/healthz"))).isEqualTo(200);
    }

    private Route call(String path) {
        return routes.of(new Request("localhost", 8080, path, "?a=b", false), true);
    }

    private static int status(Route route) {
        assertThat(route).isInstanceOf(Answer.class);
        return ((Answer) route).status();
    }
}
