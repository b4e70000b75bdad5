package io.penstock.chaos.edge;

/** Who is the hub, and what breaks the link. */
public enum Scenario {
    EDGE("nats-server is the edge of three nodes of ours, and all packets between them are dropped"),
    HUB("nats-server is the hub of one node of ours, and all packets between them are dropped"),
    KILL("nats-server is the edge, and the node that has its link and leads the copy is killed"),
    RESTART("nats-server is the edge, and all three nodes are killed and started again");

    private final String text;

    Scenario(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    boolean hubIsOurs() {
        return this != HUB;
    }
}
