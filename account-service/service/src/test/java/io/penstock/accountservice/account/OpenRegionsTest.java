package io.penstock.accountservice.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.accountservice.config.TestingSettings;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OpenRegionsTest {
    private static final String KEY = NKeys.encodePublicKey(KeyType.ACCOUNT, new byte[NKeys.RAW_LENGTH]);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            east      | plan:free            | east | plan:free
            east      | penstock-region:west | east | penstock-region:west
            east,west | plan:free            | east | plan:free penstock-region:east
            east,west | penstock-region:west | west | penstock-region:west
            """)
    void withSeveralRegionsAnAccountThatNamesNoneIsSignedForTheFirst(
            String names, String tag, String open, String signed) {
        Specs specs = new Specs(new ObjectMapper());
        String[] urls =
                Stream.of(names.split(",", -1)).map(name -> "nats://" + name).toArray(String[]::new);
        OpenRegions regions = new OpenRegions(TestingSettings.regions(names, urls), null, specs);
        AccountEntity account = new AccountEntity();
        account.spec = "{\"name\":\"acme\",\"tags\":[\"" + tag + "\"]}";
        AccountClaims claims = ClaimsFactory.account(KEY, specs.of(account), List.of(), Map.of(), id -> id);

        assertThat(regions.of(account)).containsExactly(open);
        assertThat(String.join(" ", regions.withDefault(claims).tags())).isEqualTo(signed);
    }

    @Test
    void aRegionCannotBeNamedTwice() {
        assertThatThrownBy(() -> TestingSettings.regions("east,east", "nats://a", "nats://b"))
                .hasMessageContaining("names east twice");
    }
}
