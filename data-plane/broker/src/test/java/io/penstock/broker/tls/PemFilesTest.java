package io.penstock.broker.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PemFilesTest {
    private final TestingAuthority a;
    private final TestingAuthority b;

    @TempDir
    private Path directory;

    PemFilesTest() throws Exception {
        a = TestingAuthority.root("a");
        b = TestingAuthority.root("b");
    }

    private Path file(String text) throws Exception {
        return Files.writeString(directory.resolve("joined.pem"), text);
    }

    @Test
    void readsCertificatesThatWereJoinedWithoutANewline() throws Exception {
        for (String between : List.of("", " ", "\uFEFF", "# b\n")) {
            Path file = file(a.certificatePem().strip() + between + b.certificatePem());

            assertThat(PemFiles.authorities(file)).containsExactly(a.certificate(), b.certificate());
            assertThat(PemFiles.read(file).chain()).containsExactly(a.certificate(), b.certificate());
        }
    }

    @Test
    void readsAKeyThatWasJoinedToItsCertificate() throws Exception {
        Path file = file(a.certificatePem().strip() + a.keyPem());

        assertThat(PemFiles.read(file).privateKey(a.keys().getPublic()).getEncoded())
                .isEqualTo(a.keys().getPrivate().getEncoded());
    }

    @Test
    void anIncompleteJoinedCertificateLeavesTheOthersUsable() throws Exception {
        Path file = file(a.certificatePem().strip() + b.certificatePem().substring(0, 200));

        assertThat(PemFiles.authorities(file)).containsExactly(a.certificate());
    }

    @Test
    void namesAFileWhoseCertificateIsIncomplete() throws Exception {
        Path file = file(a.certificatePem() + b.certificatePem().substring(0, 200));

        assertThatThrownBy(() -> PemFiles.authorities(file)).hasMessageContaining("malformed PEM data in " + file);
    }
}
