package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.RoutePermissions;
import io.penstock.broker.route.RouteSnapshot;
import io.penstock.broker.testing.TestingSide;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What open routes make of a changed cluster block. A client of the second node listens, one of the first sends. */
class RouteReloadTest {
    private TestingEmbeddedNodes nodes;
    private TestingEmbeddedNodes.Node sending;
    private TestingEmbeddedNodes.Node listening;
    private RawClient sender;
    private RawClient listener;

    @BeforeEach
    void start() throws Exception {
        nodes = TestingEmbeddedNodes.start(2);
        sending = nodes.get(0);
        listening = nodes.get(1);
        sender = sending.connect("a");
        listener = listening.connect("a");
        listener.exchange("SUB open.* 1\r\nSUB secret 2\r\nSUB jobs.* workers 3\r\nSUB end 4\r\n");
        for (String subject : List.of("open.x", "secret", "jobs.x", "end")) {
            TestingEmbeddedNodes.awaitInterest(sending, "A", subject);
        }
    }

    @AfterEach
    void stop() throws Exception {
        sender.close();
        listener.close();
        nodes.close();
    }

    /** Those of the subjects that arrive. */
    private List<String> crossing(String... subjects) throws Exception {
        for (String subject : subjects) {
            sender.publish(subject, "");
        }
        sender.publish("end", "");
        return listener.until("MSG end 4 0\r\n\r\n")
                .lines()
                .filter(line -> line.startsWith("MSG "))
                .map(line -> line.split(" ")[1])
                .toList();
    }

    private static SubjectPermission deny(String... patterns) {
        return new SubjectPermission(List.of(), List.of(patterns));
    }

    private static <T> List<T> ofRoutes(TestingEmbeddedNodes.Node node, Function<RouteSnapshot, T> what) {
        return node.broker().routes(false).stream().map(what).toList();
    }

    @Test
    void exportsChangeWithoutARouteBeingClosed() throws Exception {
        List<Long> routes = ofRoutes(sending, RouteSnapshot::id);
        RoutePermissions narrow = new RoutePermissions(SubjectPermission.ALL, deny("secret", "open.no", "jobs.no"));

        sending.reload(cluster -> cluster.permissions(narrow));
        TestingSide.await(
                "the other node told",
                () -> ofRoutes(listening, RouteSnapshot::permissions).stream().allMatch(narrow::equals));
        TestingEmbeddedNodes.awaitNoInterest(sending, "A", "secret");
        // Once the route's loop has answered this, it has judged all.
        sending.broker().routes(true);
        assertThat(crossing("open.yes", "open.no", "secret", "jobs.yes", "jobs.no"))
                .containsExactly("open.yes", "jobs.yes");

        sending.reload(cluster -> cluster);
        TestingEmbeddedNodes.awaitInterest(sending, "A", "secret");
        sending.broker().routes(true);
        assertThat(crossing("open.no", "secret", "jobs.no")).containsExactly("open.no", "secret", "jobs.no");
        assertThat(ofRoutes(sending, RouteSnapshot::id)).isEqualTo(routes);
    }

    @Test
    void importsChangeWhatIsToldOfSubscriptions() throws Exception {
        listening.reload(cluster -> cluster.permissions(new RoutePermissions(deny("secret"), SubjectPermission.ALL)));
        TestingEmbeddedNodes.awaitNoInterest(sending, "A", "secret");
        assertThat(crossing("open.yes", "secret")).containsExactly("open.yes");

        listening.reload(cluster -> cluster);
        TestingEmbeddedNodes.awaitInterest(sending, "A", "secret");
        assertThat(crossing("secret")).containsExactly("secret");
    }

    @Test
    void compressionBeginsWithNewRoutesAndChangesItsLevelOnThoseThereAre() throws Exception {
        sending.reload(cluster -> cluster.compression(CompressionMode.FAST));
        awaitRoutes(RouteSnapshot::compression, List.of("s2_fast", "s2_fast", "s2_fast", "s2_fast"));
        List<Long> routes = ofRoutes(sending, RouteSnapshot::id);

        sending.reload(cluster -> cluster.compression(CompressionMode.BEST));
        awaitRoutes(RouteSnapshot::compression, List.of("s2_best", "s2_best", "s2_best", "s2_best"));
        assertThat(ofRoutes(sending, RouteSnapshot::id)).isEqualTo(routes);

        sending.reload(cluster -> cluster);
        awaitRoutes(RouteSnapshot::compression, List.of("off", "off", "off", "off"));
    }

    @Test
    void poolsAndDedicatedAccountsAreMadeAnew() throws Exception {
        sending.reload(cluster -> cluster.poolSize(1).accounts(Set.of("A")));
        awaitRoutes(RouteSnapshot::account, List.of("", "$SYS"));

        listening.reload(cluster -> cluster.accounts(Set.of("A")));
        awaitRoutes(RouteSnapshot::account, List.of("", "$SYS", "A"));
    }

    /** Waits until both sides show these routes, and sends a message over them. */
    private void awaitRoutes(Function<RouteSnapshot, String> what, List<String> expected) throws Exception {
        TestingSide.await(
                "routes that are " + expected,
                () -> ofRoutes(sending, what).equals(expected)
                        && ofRoutes(listening, what).equals(expected));
        TestingEmbeddedNodes.awaitInterest(sending, "A", "end");
        TestingEmbeddedNodes.awaitInterest(sending, "A", "open.yes");
        assertThat(crossing("open.yes")).containsExactly("open.yes");
    }
}
