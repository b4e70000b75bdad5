package io.penstock.accountservice.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoreClaimsTest {
    @Test
    void onlyALegalHoldStaysDuringARestore() {
        AccountClaims held = AccountClaims.builder(NKeys.encodePublicKey(KeyType.ACCOUNT, new byte[32]), "held")
                .tags(List.of("penstock-restriction:stop_all:legal", "penstock.legal_hold"))
                .build();
        assertThat(RestoreClaims.of(held).tags()).containsExactly("penstock.legal_hold");
    }
}
