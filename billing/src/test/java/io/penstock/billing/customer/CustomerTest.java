package io.penstock.billing.customer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.billing.testing.BillingTest;
import io.quarkus.test.junit.QuarkusTest;
import jakarta.inject.Inject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@QuarkusTest
class CustomerTest extends BillingTest {
    @Inject
    Customers customers;

    @Test
    void olderDirectoryEntryIsIgnoredAndMissingAccountsCountAsDeleted() {
        Org org = newOrg();
        String entry = """
                {"generation":%d,"name":"%s","created_at":"2026-01-01T00:00:00Z","closed":false,"initial_plan":null,
                 "owner_emails":[],"used":{"storage_bytes":10737418240,"streams":5},"projects":[],"accounts":[]}
                """;
        api().put(org.path(""), entry.formatted(3, "Newer")).expect(204);
        api().put(org.path(""), entry.formatted(2, "Older")).expect(204);

        Customer customer = transactions.tenant(org.id(), () -> customers.get(org.id()));
        assertThat(customer.name).isEqualTo("Newer");
        assertThat(customer.used).containsEntry("storage_bytes", 10L << 30).containsEntry("streams", 5L);
        assertThat(transactions.tenant(org.id(), () -> customers.accounts(org.id())))
                .containsExactly(
                        new Customers.Account(org.accountId(), "default", org.projectId(), org.publicKey(), true));
    }

    @Test
    void profileIsCleanedAsTyped() {
        Org org = newOrg();
        JsonNode profile = api().put(org.path("/billing-profile"), """
                        {"legal_name":"\\ufeff  Młyn\\u00a0 sp. z o.o.\\r\\n","address_line1":"Piotrkowska 1","city":"Łódź",
                         "country":" pl","tax_id":"pl 123-456-78-90","emails":[" AP@Example.com","ap@example.com"],"currency":"eur"}
                        """).expect(200);

        assertThat(profile.path("legal_name").asText()).isEqualTo("Młyn sp. z o.o.");
        assertThat(profile.path("address_line1").asText()).isEqualTo("Piotrkowska 1");
        assertThat(profile.path("country").asText()).isEqualTo("PL");
        assertThat(profile.path("tax_status").asText()).isEqualTo("unverified");
        assertThat(profile.path("emails").toString()).isEqualTo("[\"ap@example.com\"]");
        assertThat(profile.path("currency").asText()).isEqualTo("EUR");
        assertThat(profile.path("complete").asBoolean()).isTrue();
        assertThat(api().get(org.path("/billing-profile")).expect(200)).isEqualTo(profile);
    }

    @Test
    void refusalNamesTheFieldAndChangesNothing() {
        Org org = newOrg();
        String path = org.path("/billing-profile");
        JsonNode before = api().get(path).expect(200);

        assertThat(api().put(path, "{\"city\":\"Bonn\",\"country\":\"Germany\"}")
                        .expect(422)
                        .at("/errors/0/field")
                        .asText())
                .isEqualTo("country");
        api().put(path, "{\"city\":\"a\\u0000b\"}").expect(422);
        api().put(path, "{\"emails\":[\"a@example.com\\r\\nBcc: b@example.com\"]}")
                .expect(422);
        api().put(path, "{\"currency\":\"XTS\"}").expect(422);
        api().put(path, "{\"town\":\"Bonn\"}").expect(400);
        api().put(path, "{\"city\":\"Bonn\"}", "If-Match", "\"v99\"").expect(412);
        assertThat(api().get(path).expect(200)).isEqualTo(before);
    }

    @Test
    void changedCountryNeedsTheTaxIdVerifiedAgain() {
        Org org = newOrg();
        String path = org.path("/billing-profile");
        String profile = "{\"country\":\"%s\",\"tax_id\":\"DE123456789\"}";
        api().put(path, profile.formatted("DE")).expect(200);
        transactions.change(org.id(), () -> {
            customers.verifyTaxId(org.id());
            return null;
        });

        assertThat(api().put(path, profile.formatted("DE")).text()).contains("\"tax_status\":\"valid\"");
        assertThat(api().put(path, profile.formatted("FR")).text()).contains("\"tax_status\":\"unverified\"");
    }

    @Test
    void requestWithoutAValidStatementIsRefused() {
        api().call("GET", newOrg().path("/billing-profile"), "", "Penstock-Statement", "x.y.z")
                .expect(401);
    }

    @Test
    void vatIdMustHaveItsCountrysFormAndOtherTaxNumbersPass() {
        String path = newOrg().path("/billing-profile");
        String profile = "{\"country\":\"%s\",\"tax_id\":\"%s\"}";
        assertThat(api().put(path, profile.formatted("DE", "DE123")).expect(422).toString())
                .contains("DE123456789");
        Map.of("DE", "DE1234567890", "AT", "AT12345678", "NL", "NL123456789", "GR", "EL123", "US", "1---")
                .forEach((country, id) ->
                        api().put(path, profile.formatted(country, id)).expect(422));
        Map.of(
                        "AT", "atu 1234 5678",
                        "CH", "CHE-123.456.789 MWST",
                        "DE", "12/345/67890",
                        "IT", "DELMRA80A01H501U",
                        "MX", "DEL010101AB1")
                .forEach((country, id) ->
                        api().put(path, profile.formatted(country, id)).expect(200));
    }

    @Test
    void textThatInvoicesCannotPrintIsRefusedUnlessItIsAlreadyStored() {
        Org org = newOrg();
        String path = org.path("/billing-profile");
        for (String field : List.of("legal_name", "address_line1", "city", "po_number")) {
            assertThat(api().put(path, "{\"" + field + "\":\"บริษัท\"}")
                            .expect(422)
                            .get("detail")
                            .asText())
                    .contains(field, "บ", "Latin letters");
        }
        transactions.change(org.id(), () -> sql.update("update customer set legal_name = 'บริษัท', tax_id = 'DE123'"));
        api().put(path, "{\"legal_name\":\"บริษัท\",\"tax_id\":\"DE123\",\"city\":\"Tōkyō\"}")
                .expect(200);
        api().put(path, "{\"legal_name\":\"株式会社　髙島\",\"city\":\"서울\"}").expect(200);
    }
}
