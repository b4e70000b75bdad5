package io.penstock.controlplane.activity.edge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SiteFilesTest {
    @Test
    void everyNameGivesAValidDomain() {
        assertThat(Stream.of("Filiale Köln-Süd #1", " Straße ", "東京", "Region", "region west", "x".repeat(31) + " y")
                        .map(SiteFiles::domainFor))
                .containsExactly(
                        "filiale-koln-sud-1", "strasse", "site", "site-region", "site-region-west", "x".repeat(31))
                .allMatch(domain -> domain.matches(SiteFiles.DOMAIN));
    }

    @Test
    void namesAndSubjectsStayText() {
        EdgeStream stream = new EdgeStream("it's", List.of("a\"]}.$HOME", "b\\.%s"));

        assertThat(SiteFiles.configuration("x\u2028include \"y\"", "shop", List.of("tls://hub:7422"), List.of(stream)))
                .startsWith("# Edge site \"x include \\\"y\\\"\"\n")
                .contains("deny_exports: [\"a\\\"]}.$HOME\", \"b\\\\.%s\"]\n");
        assertThat(SiteFiles.command("shop", stream)).contains(" add 'it'\\''s' --subjects 'a\"]}.$HOME,b\\.%s' ");
    }

    @Test
    void refusesSubjectsThatTheLinkNeedsOrThatAreStoredTwice() {
        for (String subjects : List.of(">", "*.a", "$JS.>", "_INBOX.>", "a,b", "a.> a.b")) {
            List<EdgeStream> streams = EdgeStream.read("S " + subjects);
            assertThatThrownBy(() -> EdgeStream.check(streams, "name", "subjects"), subjects)
                    .isInstanceOf(ProblemException.class);
        }
        List<EdgeStream> good = EdgeStream.read("S a.> b.*\nT c");
        EdgeStream.check(good, "name", "subjects");
        assertThat(EdgeStream.read(EdgeStream.write(good))).isEqualTo(good).hasSize(2);
    }
}
