package io.penstock.testkit.mqtt;

/** Builds a CONNECT packet. By default the session is clean and there is no keep-alive. */
public final class Connect {
    private final int version;
    private final String clientId;
    private final Fields properties = new Fields();
    private boolean clean = true;
    private int keepAliveSeconds;
    private String user;
    private String password;
    private Publish will;

    private Connect(int version, String clientId) {
        this.version = version;
        this.clientId = clientId;
    }

    /** @param version {@link MqttWireClient#V3} or {@link MqttWireClient#V5} */
    public static Connect of(int version, String clientId) {
        return new Connect(version, clientId);
    }

    /** Resumes the session and keeps it afterwards, in version 5 for an hour. */
    public Connect persistent() {
        return persistent(3600);
    }

    public Connect persistent(int expirySeconds) {
        clean = false;
        return with(Property.SESSION_EXPIRY, expirySeconds);
    }

    public Connect keepAlive(int seconds) {
        keepAliveSeconds = seconds;
        return this;
    }

    public Connect login(String user, String password) {
        this.user = user;
        this.password = password;
        return this;
    }

    public Connect will(Publish will) {
        this.will = will;
        return this;
    }

    public Connect with(Property property, Object value) {
        property.write(properties, value);
        return this;
    }

    public int version() {
        return version;
    }

    public byte[] bytes() {
        int flags = (clean ? 2 : 0) | (will == null ? 0 : will.willFlags()) | (user == null ? 0 : 0xC0);
        Fields out = new Fields()
                .text("MQTT")
                .int8(version)
                .int8(flags)
                .int16(keepAliveSeconds)
                .properties(version, properties)
                .text(clientId);
        if (will != null) {
            will.writeWill(out, version);
        }
        if (user != null) {
            out.text(user).text(password);
        }
        return out.packet(Packet.Type.CONNECT, 0);
    }
}
