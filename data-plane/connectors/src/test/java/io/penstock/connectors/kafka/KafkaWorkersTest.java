package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.worker.TestingServices;
import io.penstock.connectors.worker.TestingWorker;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KafkaWorkersTest extends KafkaFixture {
    @Test
    void threeWorkersWriteOneCopyWhileOneIsFrozenAndOneKilled(@TempDir Path folder) throws Exception {
        bootstrap = List.of("127.0.0.1:" + TestingServers.Listener.LOGIN.port);
        mechanism = "PLAIN";
        username = "worker";
        password = "worker-secret";
        Remote remote = stream.context(remote(ConnectorType.KAFKA_OUT)).remote();
        try (TestingServices services = new TestingServices()) {
            services.put(stream.name, "account", remote.definition(), remote.secrets());
            try (TestingWorker first = TestingWorker.start(services, servers.broker.url(), folder.resolve("1.log"))) {
                publishPastAnAck(0);
                first.freeze();
                try (TestingWorker second =
                        TestingWorker.start(services, servers.broker.url(), folder.resolve("2.log"))) {
                    moveLease(services, second.id());
                    publishPastAnAck(200);
                    second.kill();
                }
                try (TestingWorker third =
                        TestingWorker.start(services, servers.broker.url(), folder.resolve("3.log"))) {
                    moveLease(services, third.id());
                    publishPastAnAck(400);
                    first.thaw();
                    publish(numbers(600, 800));
                    assertThat(written("%s")).isEqualTo(numbers(0, 800));
                    assertThat(first.log() + third.log() + services.report(stream.name))
                            .doesNotContain(password);
                }
            }
        }
    }

    private void moveLease(TestingServices services, String worker) throws Exception {
        await(() -> {
            String holder = services.holder(stream.name);
            if (holder != null && !holder.equals(worker)) {
                services.expire(holder);
            }
            return worker.equals(holder);
        });
    }

    /** Publishes 200 numbers, the second half once a worker is copying, so that it is busy when this returns. */
    private void publishPastAnAck(int from) throws Exception {
        publish(numbers(from, from + 100));
        await(() -> stream.consumer("ack_floor/stream_seq") > from);
        publish(numbers(from + 100, from + 200));
    }
}
