package io.penstock.support.nats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeStoresTest {
    private final TestingConnection nodes = new TestingConnection();

    @Test
    void listsUrgentItemsFirstAndNamesTheNodesThatSaidNothing() throws InterruptedException {
        nodes.answer(
                "$SYS.REQ.SERVER.PING.STATSZ",
                "{'server':{'name':'a'},'statsz':{'jetstream':{'config':{},'meta':{'replicas':[{'name':'b'},{'name':'off'}]}}}}",
                "{'server':{'name':'failing'},'statsz':{'jetstream':{'config':{}}}}",
                "{'server':{'name':'core'},'statsz':{}}");
        nodes.answer(
                "$JS.API.META.STORE.LIST",
                "not JSON",
                "{'server':'b','total':5,'items':[{'id':'3'},{'id':'1','kind':'k','account':'A','stream':'S','reason':'r','path':'p','messages':7,'bytes':8,'urgent':true,'restorable':true}]}",
                "{'server':'failing','error':{'code':503}}",
                "{'server':'a','total':1,'items':[{'id':'2'}]}");

        JsonNode listing = new NodeStores(nodes.connection(), "east").list("eu");

        assertThat(nodes.published())
                .containsExactly(
                        "$SYS.REQ.SERVER.PING.STATSZ {'cluster':'east','exact_match':true}",
                        "$JS.API.META.STORE.LIST {'cluster':'east'}");
        assertThat(listing.findValuesAsText("id")).containsExactly("1", "2", "3");
        assertThat(listing.toString().replace('"', '\''))
                .startsWith("{'region':'eu','answered':['a','b'],'silent':['failing','off'],'total':6,")
                .contains(
                        "{'node':'b','id':'1','kind':'k','account':'A','stream':'S','reason':'r','path':'p','messages':7,'bytes':8,'urgent':true,'restorable':true}")
                .contains(
                        "{'node':'a','id':'2','kind':'','account':'','stream':'','reason':'','path':'','messages':0,'bytes':0,'urgent':false,'restorable':false}");
    }

    @Test
    void sendsEachActionToItsSubject() throws InterruptedException {
        NodeStores stores = new NodeStores(nodes.connection(), "");
        nodes.answer("$JS.API.META.STORE.RESTORE", "{'restored':1}");

        assertThat(stores.send(StoreRequest.restore("eu", " a ", "7", "NEW"))
                        .orElseThrow()
                        .has("restored"))
                .isTrue();
        assertThat(stores.send(StoreRequest.discard("eu", "a", "7"))).isEmpty();
        assertThat(stores.send(StoreRequest.recover("eu", List.of("b", " b", "", "c"), false)))
                .isEmpty();
        assertThat(stores.send(StoreRequest.recover("eu", null, true))).isEmpty();
        assertThatThrownBy(() -> stores.send(new StoreRequest("eu", "wipe", "a", "7", "", List.of(), true)))
                .hasMessage("unknown action wipe");

        assertThat(nodes.published())
                .containsExactly(
                        "$JS.API.META.STORE.RESTORE {'node':'a','id':'7','name':'NEW'}",
                        "$JS.API.META.STORE.DISCARD {'node':'a','id':'7'}",
                        "$JS.API.META.RECOVER {'apply':false,'lost':['b','c']}",
                        "$JS.API.META.RECOVER {'apply':true,'lost':[]}");
    }
}
