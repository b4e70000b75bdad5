package io.penstock.broker.auth;

import static io.penstock.broker.auth.RawTokens.NO_ACCOUNT_LIMITS;
import static io.penstock.broker.auth.RawTokens.NO_USER_LIMITS;
import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.now;
import static io.penstock.broker.testing.TestingOperator.pair;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Forms of claims that other issuers write, and restrictions that must hold although this server lacks the feature. */
class ClaimFormsTest {
    private static final String VIOLATION = "-ERR 'Authorization Violation'";
    private static final TestingOperator OPERATOR = new TestingOperator();

    @TempDir
    static Path folder;

    @AutoClose
    private static TestingBroker broker;

    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair key = pair(KeyType.ACCOUNT);
    private final NKeyPair user = pair(KeyType.USER);

    @BeforeAll
    static void start() throws Exception {
        broker = TestingBroker.start(OPERATOR.config(ResolverConfig.full(folder)));
    }

    @Test
    void aNewAuthCalloutClosesAllButItsOwnUsers() throws Exception {
        NKeyPair service = pair(KeyType.USER);
        push(account, "", "");
        try (TestingWire before = plainUser("")) {
            before.flush();

            push(OPERATOR.sign(AccountClaims.builder(account.publicKey(), "callout")
                    .authorization(new ExternalAuthorization(List.of(service.publicKey()), List.of(), ""))
                    .build()));

            assertThat(before.next()).isEqualTo(VIOLATION);
        }
        assertWorks(dial(broker.port(), RawTokens.current("user", service, account, "", NO_USER_LIMITS), service));
    }

    @Test
    void anExpiryBeforeTheEpochIsAnExpiry() throws Exception {
        push(account, "", "");
        assertRefused(dial(broker.port(), RawTokens.current("user", user, account, "'exp':-1", NO_USER_LIMITS), user));
    }

    @Test
    void anAccountThatIsNotValidYetAdmitsNobody() throws Exception {
        push(account, "'nbf':" + (now() + 86_400), "");
        assertRefused(plainUser(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {",'SRC':['10.0.0.0/8']", ",'Proxy_Required':true", ",'src':['::ffff:127.0.0.1/8']"})
    void aRestrictionHoldsHoweverItIsSpelled(String restriction) throws Exception {
        push(account, "", "");
        assertRefused(plainUser(restriction));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                ",'limits':{" + NO_ACCOUNT_LIMITS + ",'disk_storage':-1,'tiered_limits':{'R1':{'disk_storage':5}}}",
                ",'mappings':{'m.*':[{'subject':'n.{{wildcard(2)}}'}]}",
                ",'revocations':{'nobody':5}",
                ",'limits':{" + NO_ACCOUNT_LIMITS + ",'wildcards':false},'exports':[{'subject':'e.*','type':'stream'}]",
                ",'exports':[{'subject':'o.>','type':'stream'},{'subject':'o.eu.>','type':'stream'}]"
            })
    void anAccountLoads(String fields) throws Exception {
        push(account, "", fields);
        assertWorks(plainUser(""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "'pub':{'allow':['{{ name() }}']}"})
    void aTemplateWithoutLimitsSetsNone(String template) throws Exception {
        assertWorks(scopedUser(template));
    }

    @Test
    void aTemplateLimitOfZeroAllowsNothing() throws Exception {
        try (TestingWire wire = scopedUser("'subs':0")) {
            wire.send("SUB w1 1");
            assertThat(wire.next()).containsIgnoringCase("maximum subscriptions exceeded");
        }
    }

    @Test
    void timesMayHaveOneDigitAndTheLocalZone() throws Exception {
        push(account, "", "");
        assertWorks(plainUser(",'times_location':'Local',"
                + "'times':[{'start':'0:00:00','end':'12:00:00'},{'start':'11:00:00','end':'1:00:00'}]"));
    }

    @Test
    void oldTokensMayBeSignedBySigningKeys() throws Exception {
        NKeyPair importer = pair(KeyType.ACCOUNT);
        String issuer = "'issuer_account':'" + account.publicKey() + "'";
        String activation = RawTokens.old("activation", importer, key, issuer, "'subject':'e','type':'stream'");
        push(
                account,
                "",
                ",'signing_keys':['%s'],'exports':[{'subject':'e','type':'stream','token_req':true}]"
                        .formatted(key.publicKey()));
        push(
                importer,
                "",
                ",'imports':[{'subject':'e','type':'stream','account':'%s','token':'%s'}]"
                        .formatted(account.publicKey(), activation));

        try (TestingWire from = dial(broker.port(), RawTokens.old("user", user, key, issuer, ""), user);
                TestingWire to =
                        dial(broker.port(), RawTokens.current("user", user, importer, "", NO_USER_LIMITS), user)) {
            to.send("SUB e 1");
            to.flush();
            from.publish("e", "", "shared");
            assertThat(to.message().payload()).isEqualTo("shared");
        }
    }

    private TestingWire plainUser(String fields) throws Exception {
        return dial(broker.port(), RawTokens.current("user", user, account, "", NO_USER_LIMITS + fields), user);
    }

    private TestingWire scopedUser(String template) throws Exception {
        push(
                account,
                "",
                ",'signing_keys':[{'kind':'user_scope','key':'%s','template':{%s}}]"
                        .formatted(key.publicKey(), template));
        String issuer = "'issuer_account':'" + account.publicKey() + "'";
        return dial(broker.port(), RawTokens.current("user", user, key, "", issuer), user);
    }

    private static void push(NKeyPair subject, String outer, String fields) throws Exception {
        push(RawTokens.current(
                "account", subject, OPERATOR.signing, outer, "'limits':{" + NO_ACCOUNT_LIMITS + "}" + fields));
    }

    private static void push(String jwt) throws Exception {
        try (TestingWire system = OPERATOR.dialSystem(broker.port())) {
            assertThat(system.request("$SYS.REQ.CLAIMS.UPDATE", jwt).payload()).contains("\"code\":200");
        }
    }

    private static void assertWorks(TestingWire wire) throws Exception {
        try (wire) {
            wire.send("SUB w1 1");
            wire.publish("w1", "", "hello");
            assertThat(wire.message().payload()).isEqualTo("hello");
        }
    }

    private static void assertRefused(TestingWire wire) throws Exception {
        try (wire) {
            assertThat(wire.next()).isEqualTo(VIOLATION);
        }
    }
}
