package io.penstock.controlplane.platform.tenancy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublicIssuersTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        https://accounts.google.com                                                  |           | required_domain
        HTTPS://Accounts.Google.com.:443/.well-known/openid-configuration            |           | required_domain
        accounts.google.com                                                          | gmail.com | required_domain
        https://accounts.google.com/                                                 | acme.test |
        https://accounts.google.com.acme.test                                        |           |
        https://login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0 |           | issuer
        https://login.microsoftonline.com/common/v2.0                                | acme.test | issuer
        https://login.microsoftonline.com/11111111-2222-3333-4444-555555555555/v2.0 |           |
        https://www.linkedin.com/oauth                                               |           | issuer
        https://gitlab.com                                                           |           | issuer
        https://gitlab.acme.test                                                     |           |
        """)
    void refusesAnIssuerThatIsNotLimitedToTheOrganisation(String issuer, String domain, String field) {
        assertThat(PublicIssuers.refusal(issuer, domain)
                        .map(PublicIssuers.Refusal::field)
                        .orElse(null))
                .isEqualTo(field);
    }
}
