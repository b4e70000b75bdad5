package io.penstock.jetstream.cluster.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.account.FreePlanUse;
import io.penstock.jetstream.cluster.meta.MetaStore;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The JSON of every request and reply, as nodes of the first release write and read it. */
class VerbTest {
    private static final MetaStore.Founding FOUNDING = new MetaStore.Founding(7, Map.of("n1", "i1", "n2", "i2"));
    private static final String FOUNDING_JSON = "{'origin':7,'voters':{'n1':'i1','n2':'i2'}}";
    private static final String STATUS_FIELDS = "'name':'n1','incarnation':'i1','free':1,'free_memory':2,'capacity':3,"
            + "'memory_capacity':4,'ha_assets':5,'streams':6,'accounts':['A'],"
            + "'groups':{'G':{'usage':{'A':{'3':{'memory':7,'storage':8,'consumers':9}}},'ha_consumers':10}},"
            + "'led':[{'group':'G','led':11,'current':['n2'],'whole':true}],'leader':'n2'";
    private static final Map<Integer, NodeStatus.Usage> USAGE = Map.of(3, new NodeStatus.Usage(7, 8, 9));

    private final Set<Verb> pinned = EnumSet.noneOf(Verb.class);

    private static NodeStatus status(int loops, String... memoryBound) {
        return status(loops, List.of(memoryBound), null, null);
    }

    private static NodeStatus status(int loops, List<String> memoryBound, FreePlanUse files, FreePlanUse memory) {
        return new NodeStatus(
                "n1",
                "i1",
                1,
                2,
                3,
                4,
                5,
                6,
                List.of("A"),
                Map.of("G", new NodeStatus.Contents(Map.of("A", USAGE), 10)),
                List.of(new NodeStatus.Led("G", 11, List.of("n2"), true)),
                "n2",
                loops,
                memoryBound,
                files,
                memory);
    }

    private static byte[] json(String quoted) {
        return quoted.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] json) {
        return new String(json, StandardCharsets.UTF_8).replace('"', '\'');
    }

    private void request(PeerRequest<?> request, String expected) {
        assertThat(text(Verb.encode(request))).isEqualTo(expected);
        assertThat(Verb.decode(json(expected))).isEqualTo(request);
        pinned.add(Verb.of(request.getClass()));
    }

    private static <R> void reply(PeerRequest<R> request, R reply, String expected) {
        assertThat(text(JetStreamJson.write(reply))).isEqualTo(expected);
        assertThat(Verb.decodeReply(request, json(expected))).isEqualTo(reply);
    }

    @Test
    void everyRequestKeepsItsJson() {
        StreamConfig config = JetStreamJson.readOwn(json("{'name':'S','subjects':['s.>']}"), StreamConfig.class);
        request(new PeerRequest.Hello(), "{'ask':'hello'}");
        request(new PeerRequest.Found(FOUNDING), "{'ask':'found','founding':" + FOUNDING_JSON + "}");
        request(new PeerRequest.Join("i1", List.of("az:a")), "{'ask':'join','incarnation':'i1','tags':['az:a']}");
        request(new PeerRequest.Join("i1", List.of()), "{'ask':'join','incarnation':'i1','tags':[]}");
        request(new PeerRequest.Removed("i1"), "{'ask':'removed','incarnation':'i1'}");
        request(new PeerRequest.Restarted("i1"), "{'ask':'back','incarnation':'i1'}");
        request(new PeerRequest.Lost("G"), "{'ask':'forgot','group':'G'}");
        request(new PeerRequest.Cleared("G", "n2"), "{'ask':'cleared','group':'G','node':'n2'}");
        request(new PeerRequest.Member("G"), "{'ask':'member?','group':'G'}");
        request(new PeerRequest.Transfer("G", "n2"), "{'ask':'transfer','group':'G','node':'n2'}");
        request(
                new PeerRequest.Moved("A", "S", 1, 2),
                "{'ask':'moved','account':'A','stream':'S','generation':1,'version':2}");
        request(
                new PeerRequest.Adopt("A", config, 5),
                "{'ask':'adopt','account':'A','config':" + text(JetStreamJson.write(config)) + ",'created':5}");
        request(new PeerRequest.StreamInfos("A", List.of("S")), "{'ask':'infos','account':'A','streams':['S']}");
        String update = "{'ask':'status-update','base':7,'full':false,'status':{" + STATUS_FIELDS;
        request(new PeerRequest.StatusUpdate(7, false, status(4, "A")), update + ",'loops':4,'memory_bound':['A']}}");
        request(
                new PeerRequest.StatusUpdate(
                        7, false, status(0, List.of(), new FreePlanUse(1, 2), new FreePlanUse(3, 4))),
                update + ",'free_plan_files':{'limit':1,'used':2},'free_plan_memory':{'limit':3,'used':4}}}");
        PeerRequest.Skipped skipped = new PeerRequest.Skipped("A", List.of(Long.MIN_VALUE, 1L), List.of("n1"));
        request(skipped, "{'ask':'skipped?','account':'A','requests':[-9223372036854775808,1],'witnesses':['n1']}");
        reply(skipped, new PeerRequest.SkippedReply(Set.of(-1L)), "{'requests':[-1]}");
        request(new PeerRequest.Pause("G"), "{'ask':'hold','group':'G'}");
        request(new PeerRequest.Release("G"), "{'ask':'release','group':'G'}");
        request(new PeerRequest.Serving("G"), "{'ask':'serving?','group':'G'}");
        reply(new PeerRequest.Serving("G"), new PeerRequest.ServingReply(true), "{'serving':true}");
        request(new PeerRequest.LastIndex(), "{'ask':'last-index?'}");
        reply(new PeerRequest.LastIndex(), new PeerRequest.LastIndexReply(true, 9), "{'lease':true,'index':9}");
        request(new PeerRequest.Load(), "{'ask':'load?'}");
        request(
                new PeerRequest.StatusUpdate(7, true, status(0)),
                "{'ask':'status-update','base':7,'full':true,'status':{" + STATUS_FIELDS + "}}");
        request(new PeerRequest.FullStatusWanted(), "{'ask':'full-status'}");
        request(new PeerRequest.AccountsEnabled(List.of("A")), "{'ask':'accounts','accounts':['A']}");
        request(
                new PeerRequest.QuotaCount("A", QuotaKey.Resource.STORAGE, 3, true),
                "{'ask':'quota','account':'A','resource':'STORAGE','tier':3,'reclaim':true}");
        request(new PeerRequest.AccountUsage("A"), "{'ask':'usage?','account':'A'}");
        storeRequests(config);
        assertThat(pinned).containsExactlyInAnyOrder(Verb.values());
    }

    private void storeRequests(StreamConfig config) {
        request(
                new PeerRequest.Rename(new PeerRequest.Join("i2", List.of()), "n1", "i1"),
                "{'ask':'rename','join':{'incarnation':'i2','tags':[]},'previous':'n1','previousIncarnation':'i1'}");
        request(new PeerRequest.Seen("i1"), "{'ask':'seen?','incarnation':'i1'}");
        reply(
                new PeerRequest.Seen("i1"),
                new PeerRequest.SeenReply(7, true, 1, 2, false, true, 3),
                "{'origin':7,'confirmed':true,'start':1,'counter':2,'givenUp':false,'removed':true,'successor':3}");
        request(new PeerRequest.Progress("i1", 1, 2), "{'ask':'progress','incarnation':'i1','start':1,'counter':2}");
        request(new PeerRequest.GivenUp(List.of("n1")), "{'ask':'given-up','nodes':['n1']}");
        PeerRequest.Replicas replicas = new PeerRequest.Replicas(List.of("G"), true);
        request(replicas, "{'ask':'replicas?','groups':['G'],'withStreams':true}");
        RaftGroup.LogState log = new RaftGroup.LogState(1, 2, 3, List.of(List.of("n1")), true);
        ReplicaReport report = new ReplicaReport(log, "", 4, 1, List.of(new ReplicaReport.StreamEnd(5, 6, 7)));
        reply(
                replicas,
                new PeerRequest.ReplicasReply(Map.of("G", report), List.of("H")),
                "{'replicas':{'G':{'log':{'lastIndex':1,'lastTerm':2,'term':3,'quorums':[['n1']],'waiting':true},"
                        + "'leader':'','checkpointIndex':4,'streamCount':1,"
                        + "'streams':[{'generation':5,'messages':6,'lastSequence':7}]}},'unopened':['H']}");
        request(new PeerRequest.ForceVoter("G", 1, 2), "{'ask':'force-voter','group':'G','lastIndex':1,'term':2}");
        request(
                new PeerRequest.Assign("A", config, "G", 1, 5),
                "{'ask':'assign','account':'A','config':" + text(JetStreamJson.write(config))
                        + ",'group':'G','replaces':1,'created':5}");
    }

    @Test
    void everyReplyKeepsItsJson() {
        reply(new PeerRequest.Lost("G"), new PeerRequest.Empty(), "{}");
        PeerRequest.Hello hello = new PeerRequest.Hello();
        reply(hello, new PeerRequest.HelloReply("i1", List.of(), null), "{'incarnation':'i1','linked':[]}");
        reply(
                hello,
                new PeerRequest.HelloReply("i1", List.of("n2"), FOUNDING),
                "{'incarnation':'i1','linked':['n2'],'founding':" + FOUNDING_JSON + "}");
        reply(new PeerRequest.Restarted("i1"), new PeerRequest.RestartedReply(false), "{'known':false}");
        PeerRequest.Member member = new PeerRequest.Member("G");
        reply(member, new PeerRequest.MemberReply(false, null, null, null), "{'open':false}");
        reply(member, new PeerRequest.MemberReply(true, false, null, null), "{'open':true,'member':false}");
        reply(member, new PeerRequest.MemberReply(true, true, 3L, null), "{'open':true,'member':true,'term':3}");
        reply(
                member,
                new PeerRequest.MemberReply(true, true, 3L, true),
                "{'open':true,'member':true,'term':3,'voter':true}");
        PeerRequest.Adopt adopt = new PeerRequest.Adopt("A", null, 0);
        reply(adopt, new PeerRequest.AdoptReply(null, null), "{}");
        reply(adopt, new PeerRequest.AdoptReply(true, null), "{'taken':true}");
        reply(adopt, new PeerRequest.AdoptReply(null, "why"), "{'refused':'why'}");
        ObjectNode infos = JetStreamJson.object();
        infos.putObject("S").put("created", "then");
        reply(new PeerRequest.StreamInfos("A", List.of("S")), infos, "{'S':{'created':'then'}}");
        NodeLoad.Size size = new NodeLoad.Size(1, 2, 3, 4);
        NodeLoad.GroupLoad group = new NodeLoad.GroupLoad(
                "G",
                0,
                size,
                0.5,
                List.of("n1"),
                List.of(),
                List.of(new NodeLoad.StreamLoad("A", "S", size, 0.25, true)));
        String sizeJson = "'size':{'bytes':1,'committed':2,'streams':3,'ha_assets':4}";
        reply(
                new PeerRequest.Load(),
                new NodeLoad(5, 6, 7, List.of(0.5), List.of(group)),
                "{'capacity':5,'max_file':6,'disk':7,'loops':[0.5],'groups':[{'name':'G','loop':0," + sizeJson
                        + ",'busy':0.5,'voters':['n1'],'current':[],'streams':[{'account':'A','name':'S'," + sizeJson
                        + ",'busy':0.25,'too_large':true}]}]}");
        reply(
                new PeerRequest.QuotaCount("A", QuotaKey.Resource.MEMORY, 0, false),
                new PeerRequest.QuotaCountReply(Map.of(1L << 60, 1L), Map.of(), List.of("G"), 2, 3, 4),
                "{'led':{'1152921504606846976':1},'followed':{},'groups':['G'],'metadata':2,'held':3,'unused':4}");
        reply(
                new PeerRequest.AccountUsage("A"),
                new PeerRequest.AccountUsageReply(Map.of("G", USAGE, "H", Map.of())),
                "{'groups':{'G':{'3':{'memory':7,'storage':8,'consumers':9}},'H':{}}}");
    }

    @Test
    void ignoresFieldsOfALaterRelease() {
        assertThat(Verb.decode(json("{'ask':'forgot','later':[1],'group':'G'}")))
                .isEqualTo(new PeerRequest.Lost("G"));
    }
}
