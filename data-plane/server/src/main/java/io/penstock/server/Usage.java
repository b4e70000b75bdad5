package io.penstock.server;

/** The texts of {@code --help} and {@code --help_tls}. */
final class Usage {
    static final String TEXT = """

            Usage: nats-server [options]

            Server
                -a, --addr, --net HOST           address to listen on (default 0.0.0.0)
                -p, --port PORT                  client port, -1 for a random one (default 4222)
                -n, --name, --server_name NAME   name of the server (default its id)
                -P, --pid FILE                   file for the process id
                -m, --http_port PORT             port for monitoring over HTTP
                -ms, --https_port PORT           port for monitoring over HTTPS
                -c, --config FILE                configuration file; flags override it
                -t                               check the configuration and exit
                --test_reload FILE               with -t: check that a running server could reload this file
                                                 (exit code 3 when it needs a restart)
                -sl, --signal COMMAND[=PID]      send a signal to a running server: ldm, stop, quit, term,
                                                 reopen, reload; PID is a process id or a pid file
                --client_advertise HOST:PORT     address to advertise to clients
                --ports_file_dir DIR             write EXECUTABLE_PID.ports with the ports in use there

            Logging
                -l, --log FILE                   log file instead of standard error
                -s, --syslog                     log to the syslog of this machine
                -r, --remote_syslog URL          log to udp://HOST:PORT, tcp://HOST:PORT or unix:///PATH
                -T, --logtime                    timestamp each line (default true)
                --logtime_utc                    time in UTC (default false)
                -D, --debug                      log debug messages
                -V, --trace                      trace the protocol
                -VV                              trace the protocol, including the system account
                -DV                              same as -D -V
                -DVV                             same as -D -VV
                --log_size_limit BYTES           size at which the log file is rotated
                --max_traced_msg_len BYTES       longest text of a traced message (default unlimited)

            JetStream
                -js, --jetstream                 turn JetStream on
                -sd, --store_dir DIR             directory for JetStream's data

            Authorization
                --user NAME                      user name required of clients
                --pass PASSWORD                  password required of clients
                --auth TOKEN                     token required of clients

            TLS
                --tls                            TLS for clients, without asking for their certificates
                --tlscert FILE                   certificate of the server
                --tlskey FILE                    its private key
                --tlsverify                      TLS for clients, who must show a certificate (true, false, optional)
                --tlscacert FILE                 CA file that verifies client certificates

            Cluster
                --cluster URL                    address to listen on for routes
                --cluster_name NAME              name of the cluster
                --cluster_advertise HOST:PORT    address to advertise to other nodes
                --routes URL,...                 nodes to connect to
                --no_advertise                   do not advertise the nodes' addresses to clients
                --connect_retries N              retries of a route to a discovered node

            Common
                -h, --help                       this text
                -v, --version                    the nats-server version that clients are told
                --penstock_version               Penstock's version
                --help_tls                       more on TLS

            Flags are written with one dash or two; a value follows a space or '='.
            """;

    static final String TLS_TEXT = """
            TLS configuration is a block of the configuration file:

                tls {
                    cert_file: "server-cert.pem"
                    key_file:  "server-key.pem"
                    ca_file:   "ca.pem"        # for verify
                    verify:    true            # clients must show a certificate; "optional" only asks
                    timeout:   2               # seconds for the handshake
                    min_version: "1.2"         # or "1.3"
                    cipher_suites: ["TLS_AES_128_GCM_SHA256", "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384"]
                    handshake_first: auto      # true, false, auto, or a time to wait such as "300ms"
                    pinned_certs: ["…"]        # SHA-256 of the public keys of clients, hexadecimal
                }

            Cipher suites have the names of the TLS registry; without the setting the runtime chooses.
            """;

    private Usage() {}
}
