package io.penstock.broker.resolver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.sharing.ExportConfig;
import io.penstock.broker.sharing.ExportConfig.ResponseType;
import io.penstock.broker.sharing.ExportSpec;
import io.penstock.broker.sharing.ImportSpec;
import io.penstock.broker.sharing.Revocations;
import io.penstock.broker.sharing.ShareKind;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.tracing.TraceSampling;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.RateLimits;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimsToAccountTest {
    private static final NKeyPair ACCOUNT = TestingOperator.pair(KeyType.ACCOUNT);

    @ParameterizedTest
    @CsvSource({"conn, maxConnections", "leaf, maxLeafNodes", "subs, maxSubscriptions", "payload, maxPayload"})
    void aClaimSetsItsLimit(String claim, String limit) throws Exception {
        assertThat(ClaimsToAccount.limits(claims("'limits':{'" + claim + "':7}"), RateLimits.NONE))
                .hasFieldOrPropertyWithValue(limit, 7L);
    }

    @ParameterizedTest
    @CsvSource({
        "mem_storage, memoryBytes",
        "streams, streams",
        "consumer, consumers",
        "max_ack_pending, maxAckPending",
        "mem_max_stream_bytes, memoryMaxStreamBytes",
        "disk_max_stream_bytes, storageMaxStreamBytes"
    })
    void aClaimSetsItsJetStreamLimit(String claim, String limit) throws Exception {
        assertThat(jetStream("'limits':{'disk_storage':1,'" + claim + "':7}"))
                .hasFieldOrPropertyWithValue(limit, 7L)
                .hasFieldOrPropertyWithValue("storageBytes", 1L);
    }

    @Test
    void aClaimRequiresStreamsToHaveASize() throws Exception {
        assertThat(jetStream("'limits':{'disk_storage':1,'max_bytes_required':true}")
                        .maxBytesRequired())
                .isTrue();
    }

    @Test
    void tagsSetTheDefaultAndTheLeastNumberOfReplicas() throws Exception {
        JetStreamLimits limits = jetStream(
                "'limits':{'disk_storage':1},'tags':['penstock:default-replicas:5','penstock.min_replicas:3']");

        assertThat(limits.defaultReplicas()).isEqualTo(5);
        assertThat(limits.minReplicas()).isEqualTo(3);
    }

    @Test
    void anAbsentCountOrSizeIsUnlimited() throws Exception {
        assertThat(jetStream("'limits':{'disk_storage':1}"))
                .extracting(
                        "streams",
                        "consumers",
                        "maxAckPending",
                        "memoryMaxStreamBytes",
                        "storageMaxStreamBytes",
                        "archiveBytes")
                .containsOnly(-1L);
    }

    @Test
    void aTierHasItsOwnLimits() throws Exception {
        JetStreamLimits tier = jetStream("'limits':{'tiered_limits':{'R3':{'disk_storage':12,'consumer':1}}}")
                .tiers()
                .get("R3");

        assertThat(tier.storageBytes()).isEqualTo(12);
        assertThat(tier.memoryBytes()).isZero();
        assertThat(tier.consumers()).isEqualTo(1);
        assertThat(tier.streams()).isEqualTo(-1);
    }

    @ParameterizedTest
    @CsvSource({"0, 100", "1, 1"})
    void tracingWithoutSamplingTakesEveryMessage(int written, int percent) throws Exception {
        assertThat(ClaimsToAccount.traceSampling(claims("'trace':{'dest':'tr','sampling':" + written + "}")))
                .isEqualTo(new TraceSampling("tr", percent));
    }

    @Test
    void anExportKeepsWhoMayImportIt() throws Exception {
        ExportSpec export = service("'token_req':true,'revocations':{'*':9},'account_token_position':2");

        assertThat(export.tokenRequired()).isTrue();
        assertThat(export.revocations()).isEqualTo(new Revocations(Map.of("*", 9L)));
        assertThat(export.accountTokenPosition()).isEqualTo(2);
    }

    @Test
    void aServiceKeepsHowItAnswers() throws Exception {
        ExportSpec export = service("'response_type':'Chunked','response_threshold':1");

        assertThat(export.kind()).isEqualTo(ShareKind.SERVICE);
        assertThat(export.subject()).isEqualTo("svc.*");
        assertThat(export.responseType()).isEqualTo(ResponseType.CHUNKED);
        assertThat(export.threshold()).isEqualTo(Duration.ofNanos(1));
    }

    @Test
    void aServiceKeepsItsLatencyReportsAndTracing() throws Exception {
        ExportSpec export = service("'service_latency':{'sampling':30,'results':'took'},'allow_trace':true");

        assertThat(export.latency()).isEqualTo(new ExportConfig.Latency(30, "took"));
        assertThat(export.allowTrace()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "stream, pre, '', pre.a, a",
        "stream, pre., '', pre.a, a",
        "service, far, '', a, far",
        "service, '', near, near, a",
        "stream, '', '', a, a"
    })
    void theOldFieldIsAStreamsPrefixOrAServicesRemoteSubject(
            String type, String to, String written, String local, String remote) throws Exception {
        ImportSpec one = imports("{'account':'KEY','subject':'a','type':'%s','to':'%s','local_subject':'%s'}"
                        .formatted(type, to, written))
                .getFirst();

        assertThat(one.path().local()).isEqualTo(local);
        assertThat(one.path().remote()).isEqualTo(remote);
    }

    @ParameterizedTest
    @CsvSource({"service, share, true, false", "stream, allow_trace, false, true"})
    void anImportKeepsWhatItRevealsToTheExporter(String type, String claim, boolean share, boolean trace)
            throws Exception {
        ImportSpec one = imports("{'account':'KEY','subject':'a','type':'%s','%s':true}".formatted(type, claim))
                .getFirst();

        assertThat(one.share()).isEqualTo(share);
        assertThat(one.allowTrace()).isEqualTo(trace);
    }

    @Test
    void anImportThatCannotWorkIsLeftOut() throws Exception {
        assertThat(imports("""
                {'account':'nobody','subject':'b','type':'stream'},
                {'account':'KEY','subject':'c.*','local_subject':'lost.wildcard','type':'stream'},
                {'account':'KEY','subject':'a','type':'stream'}""")).extracting(one -> one.path().remote()).containsExactly("a");
    }

    private static JetStreamLimits jetStream(String fields) throws InvalidTokenException {
        return ClaimsToAccount.jetStream(claims(fields));
    }

    private static ExportSpec service(String fields) throws InvalidTokenException {
        return ClaimsToAccount.sharing(claims("'exports':[{'type':'service','subject':'svc.*'," + fields + "}]"))
                .exports()
                .getFirst();
    }

    private static List<ImportSpec> imports(String list) throws InvalidTokenException {
        return ClaimsToAccount.sharing(claims("'imports':[" + list + "]")).imports();
    }

    /** Reads claims from fields of a JWT in single quotes. KEY stands for an account's public key. */
    private static AccountClaims claims(String fields) throws InvalidTokenException {
        String signed = encode("{'typ':'JWT','alg':'ed25519-nkey'}") + "."
                + encode("{'iss':'KEY','sub':'KEY','nats':{'type':'account','version':2," + fields + "}}");
        return JwtDecoder.decodeAccount(signed + "." + TestingOperator.signature(ACCOUNT, signed));
    }

    private static String encode(String json) {
        byte[] bytes =
                json.replace('\'', '"').replace("KEY", ACCOUNT.publicKey()).getBytes(UTF_8);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
