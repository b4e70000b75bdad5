package io.penstock.localstack.demo;

import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;

/** The shop's MQTT device: a scale that reports the weight of each parcel. */
public final class Scale implements Runnable {
    static final String NAME = "scale-1";
    static final String TOPIC = "warehouse/" + NAME + "/weight";
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final MqttClient client;
    private final MqttConnectOptions options = new MqttConnectOptions();
    private final RandomGenerator random;

    public Scale(URI broker, String password, RandomGenerator random) throws MqttException {
        this.client = new MqttClient("tcp://" + broker.getAuthority(), NAME, new MemoryPersistence());
        this.random = random;
        options.setUserName(NAME);
        options.setPassword(password.toCharArray());
        options.setCleanSession(false);
    }

    /** Survives failures, because the user may kill nodes or change the device. */
    @Override
    public void run() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                if (!client.isConnected()) {
                    client.connect(options);
                }
                String weight = "{\"grams\":" + random.nextInt(200, 5000) + "}";
                client.publish(TOPIC, weight.getBytes(StandardCharsets.UTF_8), 1, false);
            } catch (MqttException e) {
                System.err.println("A weight was not stored: " + e);
            }
            LockSupport.parkNanos(INTERVAL.toNanos());
        }
    }
}
