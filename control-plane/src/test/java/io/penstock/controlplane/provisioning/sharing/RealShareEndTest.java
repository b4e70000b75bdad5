package io.penstock.controlplane.provisioning.sharing;

import static io.penstock.controlplane.testing.RealClient.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A share gives another organisation one stream, and no later one of its name. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealShareEndTest extends ApiTest {
    private static final Map<String, Object> EVENTS = Map.of("name", "EVENTS", "subjects", List.of("events.>"));
    private static final int NOT_FOUND = 10059;

    private Tenant owner;
    private Tenant guest;
    private ApiClient api;
    private RealClient client;
    private RealClient partner;
    private String streams;
    private String events;
    private Answer share;

    @BeforeEach
    void shareEvents() throws Exception {
        owner = Tenant.signedUp(base, "owner");
        guest = Tenant.signedUp(base, "partner");
        api = owner.api();
        client = RealClient.of(owner);
        partner = RealClient.of(guest);
        streams = owner.accountPath() + "/streams";
        events = streams + "/EVENTS";
        assertThat(api.post(streams, EVENTS).status()).isEqualTo(201);
        client.ask("events.old", "1");
        shareAndAccept();
    }

    @AfterEach
    void disconnect() {
        client.close();
        partner.close();
    }

    private void shareAndAccept() {
        String key = guest.api().get(guest.accountPath()).text("public_key");
        share = api.post(owner.accountPath() + "/stream-shares", Map.of("stream", "EVENTS", "target_public_key", key));
        assertThat(guest.api().post(offer() + "/actions/accept", Map.of()).text("state"))
                .isEqualTo("accepted");
        awaitClaims();
        assertThat(partnersError()).isZero();
    }

    private void awaitClaims() {
        until(api, owner.accountPath(), "sync.state", "synced");
        until(guest.api(), guest.accountPath(), "sync.state", "synced");
    }

    private String path() {
        return "/v1/stream-shares/" + share.text("id");
    }

    private String offer() {
        return guest.accountPath() + "/stream-offers/" + share.text("id");
    }

    /** Asks as a mirror does; 0 if the partner may read. */
    private int partnersError() {
        var answer = partner.ask(
                share.text("external.api") + ".CONSUMER.CREATE.EVENTS",
                "{\"config\": {\"deliver_subject\": \"" + share.text("external.deliver") + ".x\"}}");
        assertThat(answer.isMissingNode()).isFalse();
        return answer.at("/error/err_code").asInt();
    }

    private void deleteForGood() {
        assertThat(api.delete(events + "?permanent=true", "If-Match", "*").status())
                .isEqualTo(204);
    }

    @Test
    void aLaterStreamReachesThePartnerOnlyOnceTheShareIsCarriedOver() {
        String copy = guest.accountPath() + "/streams/COPY";
        Map<String, Object> source =
                Map.of("name", "EVENTS", "external", share.body().path("external"));
        guest.api().post(guest.accountPath() + "/streams", Map.of("name", "COPY", "sources", List.of(source)));
        until(guest.api(), copy, "state.messages", "1");

        deleteForGood();
        assertThat(api.get(path()).text("state")).isEqualTo("ended");
        assertThat(guest.api().get(offer()).text("state")).isEqualTo("ended");
        assertThat(api.post(path() + "/actions/carry-over", Map.of()).code()).isEqualTo("validation_failed");
        api.post(streams, EVENTS);
        client.ask("events.new", "2");
        assertThat(partnersError()).isEqualTo(NOT_FOUND);
        assertThat(guest.api().post(path() + "/actions/carry-over", Map.of()).status())
                .isEqualTo(404);
        assertThat(guest.api().get(copy).text("state.messages")).isEqualTo("1");

        assertThat(api.post(path() + "/actions/carry-over", Map.of()).text("state"))
                .isEqualTo("accepted");
        until(guest.api(), copy, "state.messages", "2");
    }

    @Test
    void theBrokerEndsItWithoutTheControlPlanesKnowledge() {
        JetStream unseen = bean(JetStream.class);
        unseen.call(owner.account(), "STREAM.DELETE.EVENTS", null);
        client.ask("$JS.API.STREAM.CREATE.EVENTS", "{\"name\": \"EVENTS\"}");
        assertThat(partnersError()).isEqualTo(NOT_FOUND);
        until(api, path(), "state", "ended");

        String ended = path();
        shareAndAccept();
        assertThat(api.get(ended).status()).isEqualTo(404);
    }

    @Test
    void itComesBackFromTheTrashAndEndsWithThePurge() {
        api.delete(events, "If-Match", "*");
        assertThat(partnersError()).isEqualTo(NOT_FOUND);
        assertThat(api.post(events + "/actions/restore", Map.of()).status()).isEqualTo(200);
        assertThat(partnersError()).isZero();

        api.delete(events, "If-Match", "*");
        assertThat(api.post(streams + "?replace_deleted=true", EVENTS).status()).isEqualTo(201);
        assertThat(partnersError()).isEqualTo(NOT_FOUND);
        assertThat(api.get(path()).text("state")).isEqualTo("ended");
    }

    @Test
    void aRestoredSnapshotIsNotSharedAndHasNoneOfThePartnersConsumers() {
        // The consumer stays for as long as somebody listens.
        partner.connection().subscribe(share.text("external.deliver") + ".x");
        assertThat(partnersError()).isZero();
        String snapshots = owner.accountPath() + "/snapshots";
        String snapshot = snapshots + "/"
                + api.post(snapshots, Map.of("stream", "EVENTS")).text("id");
        until(api, snapshot, "state", "ready");
        deleteForGood();
        api.post(snapshot + "/actions/restore", Map.of("name", "EVENTS", "keep_settings", true));
        until(api, snapshot, "restore.state", "done");

        assertThat(partnersError()).isEqualTo(NOT_FOUND);
        for (int place = 0; place < 16; place++) {
            String name = "JS_SHARE_" + share.text("external.deliver").split("\\.", -1)[1] + "_" + place;
            assertThat(client.ask("$JS.API.CONSUMER.INFO.EVENTS." + name, "").has("error"))
                    .isTrue();
        }
        assertThat(api.get(events).text("state.messages")).isEqualTo("1");
    }

    @Test
    void aShareByNameKeepsItsStreamButNotAYoungerOne() throws SQLException {
        asMadeByName("created_at");
        assertThat(partnersError()).isZero();
        deleteForGood();
        api.post(streams, EVENTS);
        assertThat(partnersError()).isEqualTo(NOT_FOUND);

        asMadeByName("created_at - interval '1 day'");
        assertThat(api.get(path()).text("state")).isEqualTo("ended");
        assertThat(partnersError()).isEqualTo(NOT_FOUND);
    }

    /** Leaves the row as 0.6.0 has it, and runs the migration's task. */
    private void asMadeByName(String createdAt) throws SQLException {
        PostgresResource.force("update stream_share set stream_birth = null, stream_gone = false, created_at = "
                + createdAt + " where id = '" + share.text("id") + "'");
        bean(ShareBinding.class).run(new DueTasks.Task("", share.text("id"), owner.org(), owner.account(), 0));
        awaitClaims();
    }
}
