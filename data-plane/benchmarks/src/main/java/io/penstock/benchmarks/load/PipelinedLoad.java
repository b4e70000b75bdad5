package io.penstock.benchmarks.load;

import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.load.NatsBench.Figures;
import io.penstock.benchmarks.process.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Messages of one size to several subjects, with a fixed number in flight. */
public final class PipelinedLoad {
    private PipelinedLoad() {}

    /**
     * Sends and waits for all answers.
     *
     * @param nodes the subjects are spread over a connection to each of these
     * @param inFlight messages under way over all subjects
     */
    public static Figures run(List<Node> nodes, List<String> subjects, int inFlight, int messages, int size)
            throws IOException, InterruptedException {
        byte[] body = new byte[size];
        List<ApiConnection> connections = new ArrayList<>();
        try {
            for (Node node : nodes) {
                connections.add(ApiConnection.open(node.port()));
            }
            RequestLoad.Result result = RequestLoad.untilRefused(inFlight, messages, (number, slot) -> {
                        int stream = slot % subjects.size();
                        return new RequestLoad.Request(
                                connections.get(stream % connections.size()), subjects.get(stream), body);
                    })
                    .requireSuccess();
            return new Figures(result.rate(), result.latencies().at(0.50) * 1_000);
        } finally {
            for (ApiConnection connection : connections) {
                connection.close();
            }
        }
    }
}
