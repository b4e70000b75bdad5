package io.penstock.accountservice.custody;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.penstock.claims.KeyType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CustodyTest {
    private static final KeyRef OPERATOR = new KeyRef("operator", "identity", 1);
    private static final KeyRef WORKER = new KeyRef("acc_1", "worker", 1);
    private static final String OLD = key('o');
    private static final String NEW = key('n');

    @TempDir
    Path folder;

    /** The bytes are those of the test keys in the first release's fixture. */
    @Test
    void theFirstReleasesFolderOpens() throws IOException {
        Path owner = Files.createDirectories(folder.resolve("keys/operator"));
        Files.write(
                owner.resolve("dek"),
                Base64.getDecoder()
                        .decode(
                                "UFNUMRDDq24iBMhOZchdieVgNJHnGNWxHWWC0ZVOotYAdsBXRtnmrBkNgGS0PW6k78/h+QFMAE1vz+/kFVOuVA=="));
        Files.write(
                owner.resolve("identity.1"),
                Base64.getDecoder()
                        .decode(
                                "UFNUMTj5Ga38AHmfgYGZ2q/LJTXWSkITxJUix1HZvBIaCBI7bSTWqQG1ihpovhPJpHxqTY0Mdw/6L+POq9bHsK8ybrZI2XorokmATNallv7E6ZDnUAuxUIiJ"));

        Custody custody = withKeys("kek", "FajhRzJ05DBZ+rYHUeScOXfTLl5aHYw6oM+P7AbR9Mo=");

        assertThat(custody.vault().publicKey(OPERATOR))
                .isEqualTo("OAW35FE423YI2D3LCOXL3R3YKVOAO6UBSTXS4NVWGTBL6KJE2STBS6W3");
    }

    @Test
    void makesNoWrappingKeyOverADatabaseThatHasAnOperator() {
        assertThatThrownBy(() -> TestingCustody.of(folder, Map.of()).open(true)).hasMessageContaining("restore it");
        assertThat(folder.resolve("kek")).doesNotExist();
    }

    @Test
    void aReplicaWithANewKeyWrapsNothingWithItUntilTheRotation() throws IOException {
        Custody behind = withKeys("behind", OLD);
        behind.vault().generate(OPERATOR, KeyType.OPERATOR);
        Custody ahead = withKeys("ahead", NEW + "\r\n\r\n" + OLD + "\r\n");

        String worker = ahead.vault().generate(WORKER, KeyType.ACCOUNT);
        assertThat(behind.vault().publicKey(WORKER)).isEqualTo(worker);

        ahead.dataKeys().rewrap("operator");
        ahead.dataKeys().rewrap("acc_1");
        assertThatThrownBy(() -> behind.vault().publicKey(WORKER)).hasMessageContaining("none of the wrapping keys");
        write("behind", NEW);
        behind.refresh(Instant.EPOCH);
        assertThat(behind.vault().publicKey(WORKER)).isEqualTo(worker);
        assertThat(behind.dataKeys().wrappedWith("acc_1"))
                .contains(ahead.dataKeys().newestVersion());
    }

    @Test
    void aWrongKeyWrapsNoNewDataKey() throws IOException {
        withKeys("right", OLD).vault().generate(OPERATOR, KeyType.OPERATOR);
        Custody wrong = withKeys("wrong", NEW);

        assertThatThrownBy(() -> wrong.vault().generate(WORKER, KeyType.ACCOUNT))
                .isInstanceOf(VaultException.class);
        assertThat(wrong.store().owners("", 10)).containsExactly("operator");
    }

    @Test
    void aDamagedKeyFileLeavesTheKeysInUseAndIsNamedAtTheNextStart() throws IOException {
        Custody custody = withKeys("kek", OLD);
        String worker = custody.vault().generate(WORKER, KeyType.ACCOUNT);

        write("kek", OLD + "\nnot a key\n");
        custody.refresh(Instant.EPOCH);

        assertThat(custody.vault().publicKey(WORKER)).isEqualTo(worker);
        assertThatThrownBy(() -> TestingCustody.opened(folder, Map.of())).hasMessageContaining("line 2 of");
    }

    @Test
    void twoKeysAreNeverReadAsOne() throws IOException {
        assertThat(withKeys("two", NEW + "\n" + OLD).dataKeys().wrappingKeyIds())
                .hasSize(2);
        assertThat(withKeys("folded", OLD.substring(0, 20) + "\n" + OLD.substring(20))
                        .dataKeys()
                        .wrappingKeyIds())
                .isEqualTo(withKeys("plain", OLD).dataKeys().wrappingKeyIds());
    }

    @Test
    void aFolderIsImportedOnceAndRefusedAfterwards() {
        String worker = TestingCustody.opened(folder, Map.of()).vault().generate(WORKER, KeyType.ACCOUNT);

        KeyVault moved =
                TestingCustody.opened(folder, Map.of("store", "database")).vault();
        assertThat(moved.publicKey(WORKER)).isEqualTo(worker);
        moved.destroy(WORKER);

        assertThat(TestingCustody.opened(folder, Map.of("store", "database"))
                        .vault()
                        .contains(WORKER))
                .isFalse();
        assertThatThrownBy(() -> TestingCustody.opened(folder, Map.of())).hasMessageContaining("store=database");
    }

    @Test
    void incompleteSettingsAreRefusedByName() {
        assertThatThrownBy(() -> TestingCustody.of(folder, Map.of("wrapping", "transit")))
                .hasMessageContaining("transit.url");
        assertThatThrownBy(() -> TestingCustody.of(folder, Map.of("transit.url", "http://127.0.0.1:1")))
                .hasMessageContaining("token-file");
        assertThatThrownBy(() -> TestingCustody.of(folder, Map.of("transit.url", "vault:8200", "transit.token", "t")))
                .hasMessageContaining("https://");
    }

    @Test
    void vaultGetsTheNamespaceAndTheCurrentTokenAndASealedOneCountsAsAway() throws IOException {
        List<String> seen = new CopyOnWriteArrayList<>();
        HttpServer sealed = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        sealed.createContext("/v1/team/transit/encrypt/penstock", exchange -> {
            seen.add(exchange.getRequestHeaders().getFirst("X-Vault-Namespace") + " "
                    + exchange.getRequestHeaders().getFirst("X-Vault-Token"));
            exchange.sendResponseHeaders(503, 0);
            exchange.getResponseBody().write("{\"errors\":[\"Vault is sealed\"]}".getBytes(UTF_8));
            exchange.close();
        });
        sealed.start();
        try {
            Custody custody = TestingCustody.opened(
                    folder,
                    Map.of(
                            "wrapping", "transit",
                            "transit.url",
                                    "http://127.0.0.1:" + sealed.getAddress().getPort() + "/",
                            "transit.mount", "/team/transit/",
                            "transit.namespace", "ops",
                            "transit.token-file", folder.resolve("token").toString()));
            for (String token : List.of("first", "second")) {
                write("token", token + "\n");
                assertThatThrownBy(() -> custody.vault().generate(WORKER, KeyType.ACCOUNT))
                        .isInstanceOf(VaultAwayException.class)
                        .hasMessageContaining("503: Vault is sealed");
            }
            assertThat(seen).containsExactly("ops first", "ops second");
            assertThat(custody.store().owners("", 1)).isEmpty();
        } finally {
            sealed.stop(0);
        }
    }

    private Custody withKeys(String name, String lines) throws IOException {
        return TestingCustody.opened(
                folder, Map.of("kek-file", write(name, lines).toString()));
    }

    private Path write(String name, String content) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(folder.resolve(name), content), PosixFilePermissions.fromString("rw-------"));
    }

    private static String key(char letter) {
        return Base64.getEncoder()
                .encodeToString(String.valueOf(letter).repeat(32).getBytes(UTF_8));
    }
}
