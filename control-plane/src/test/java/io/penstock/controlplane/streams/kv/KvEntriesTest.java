package io.penstock.controlplane.streams.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TenantWithBroker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@TestProfile(QuickProfile.class)
class KvEntriesTest extends TenantWithBroker {
    private static final String ENTRIES = "/kv/B/entries";

    @BeforeEach
    void makeABucket() {
        ok(post("/kv", "name:'B',history:10"));
    }

    @Test
    void historyAndWatchNameEachOperationAndAPurgeForgetsThem() {
        ok(put(ENTRIES + "/k", "value:'v'"));
        ok(delete(ENTRIES + "/k"));
        for (String reason : List.of("MaxAge", "Purge", "Remove")) {
            store("$KV.B.k", "", Map.of("Nats-Marker-Reason", reason));
        }
        assertThat(get(ENTRIES + "/k").status()).isEqualTo(404);
        assertThat(get("/kv/B/history?key=k").body().findValuesAsText("operation"))
                .containsExactly("delete", "purge", "expire", "delete", "put");
        assertHas(
                get("/kv/B/watch?duration=0s&start_seq=1").body().at("/data/0"),
                "key:'k',revision:'1',operation:'put',value:{data:'v'}");

        ok(put(ENTRIES + "/k", "value:'w',create_only:true"));
        ok(delete(ENTRIES + "/k?purge=true"));
        assertThat(get("/kv/B/history?key=k").body().findValuesAsText("operation"))
                .containsExactly("purge");
        assertThat(audited("kv_entry.purged")).hasSize(1);
    }

    @Test
    void keysAreListedByPageAndTextAndValuesKeepToTheLimits() {
        List.of("a.one", "a.two", "b.one").forEach(key -> ok(put(ENTRIES + "/" + key, "value:'v'")));
        Answer first = get(ENTRIES + "?page[size]=2");
        assertThat(first.body().findValuesAsText("key")).containsExactly("a.one", "a.two");
        assertThat(keys("page[size]=2&page[after]=" + first.text("page.next"))).containsExactly("b.one");
        assertThat(keys("contains=ONE")).containsExactly("a.one", "b.one");
        assertThat(keys("prefix=a.t")).containsExactly("a.two");
        assertThat(keys("filter=b.*")).containsExactly("b.one");
        assertThat(keys("contains=" + "x".repeat(64))).isEmpty();
        assertThat(refused(get(ENTRIES + "?contains=" + "x".repeat(65)))).isEqualTo("contains");
        assertThat(refused(get(ENTRIES + "?filter=a..b"))).isEqualTo("filter");
        assertThat(refused(put(ENTRIES + "/a:b", "value:'v'"))).isEqualTo("key");
        assertThat(put(ENTRIES + "/a.*", "value:'v'").status()).isEqualTo(404);

        ok(value(512 << 10));
        assertThat(refused(value((512 << 10) + 1))).isEqualTo("value");
        ok(patch("", "limits:{payload_bytes:2048}"));
        ok(value(2048));
        assertThat(value(2049).text("params.limit")).isEqualTo("2048");
        configure("KV_B", "max_msg_size:3");
        ok(value(3));
        assertThat(value(4).text("params.limit")).isEqualTo("3");
    }

    private List<String> keys(String query) {
        return ok(get(ENTRIES + "?" + query)).body().findValuesAsText("key");
    }

    private Answer value(int bytes) {
        return put(ENTRIES + "/k?dry_run=true", "value:'" + "x".repeat(bytes) + "'");
    }
}
