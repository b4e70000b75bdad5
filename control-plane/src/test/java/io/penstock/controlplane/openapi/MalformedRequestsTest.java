package io.penstock.controlplane.openapi;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.QuickProfile;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class MalformedRequestsTest extends ApiTest {
    private static final String SIGNUP = "/v1/signup";

    @Test
    void aWrongMethodOrMediaTypeHasItsOwnCode() {
        ApiClient api = new ApiClient(base);
        assertThat(api.unchecked("PUT", SIGNUP, "{}", Map.of()).code()).isEqualTo("method_not_allowed");
        assertThat(api.unchecked("POST", SIGNUP, "{}", Map.of("Accept", "text/csv"))
                        .code())
                .isEqualTo("not_acceptable");
        assertThat(api.unchecked("POST", SIGNUP, "{}", Map.of("Content-Type", "text/csv"))
                        .code())
                .isEqualTo("unsupported_media_type");
    }

    @Test
    void aBodyIsAnObjectWithFieldsOfTheRightType() {
        ApiClient api = new ApiClient(base);
        assertThat(api.post(SIGNUP, "null").code()).isEqualTo("invalid_request");
        assertThat(api.post(SIGNUP, "[]").code()).isEqualTo("invalid_request");
        assertThat(api.post(SIGNUP, "{\"email\":{}}").text("detail")).isEqualTo("email: the value has the wrong type");
    }

    @Test
    void onlyAPlainSignInErrorReachesTheConsole() {
        Map.of("access_denied", "access_denied", "a b", "unknown", "a".repeat(41), "unknown")
                .forEach((given, shown) -> assertThat(new ApiClient(base)
                                .unchecked("GET", "/auth/error?error=" + given, null, Map.of())
                                .header("Location"))
                        .endsWith("/?sign_in_error=" + shown));
    }
}
