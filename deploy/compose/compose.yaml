# Three broker nodes in three zones, for development and tests. They have no authentication and no TLS.
name: penstock

x-node: &node
  image: ${PENSTOCK_IMAGE:?set PENSTOCK_IMAGE to the broker's image}
  command: [--config, /etc/nats/node.conf]
  configs:
    - { source: node, target: /etc/nats/node.conf }
  # Without a limit, each node sizes itself for the whole machine.
  mem_limit: 1g
  healthcheck:
    # Docker passes on the user's proxy settings, and BusyBox ignores no_proxy.
    test: wget -Y off -q --spider http://localhost:8222/healthz
    interval: 2s
    start_period: 60s

services:
  node-a:
    <<: *node
    environment: { NODE_NAME: node-a, NODE_ZONE: '"az:a"' }
    ports: ["127.0.0.1:4222:4222", "127.0.0.1:8222:8222"]
    volumes: ["node-a:/data"]
  node-b:
    <<: *node
    environment: { NODE_NAME: node-b, NODE_ZONE: '"az:b"' }
    ports: ["127.0.0.1:4223:4222", "127.0.0.1:8223:8222"]
    volumes: ["node-b:/data"]
  node-c:
    <<: *node
    environment: { NODE_NAME: node-c, NODE_ZONE: '"az:c"' }
    ports: ["127.0.0.1:4224:4222", "127.0.0.1:8224:8222"]
    volumes: ["node-c:/data"]

volumes:
  node-a:
  node-b:
  node-c:

configs:
  node:
    # Compose turns $$ into $, and the node then reads the variable.
    content: |
      server_name: $$NODE_NAME
      server_tags: [$$NODE_ZONE]
      http_port: 8222
      # The nodes share one machine, so a warm-up would take processor time from the clients.
      jetstream { store_dir: /data, unique_tag: "az:", warm_up: false }
      cluster {
        name: penstock
        port: 6222
        routes: ["nats-route://node-a:6222", "nats-route://node-b:6222", "nats-route://node-c:6222"]
        # Clients on the host may have no route to the containers' addresses.
        no_advertise: true
      }
