package io.penstock.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDomainDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.DomainDatagramPacket;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every socket here is in the test's own folder. */
@Timeout(60)
class SyslogTest {
    private static final Instant TIME = Instant.parse("2026-03-05T12:00:00Z");

    @TempDir
    Path folder;

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    private String path(String name) {
        return folder.resolve(name).toString();
    }

    private ServerSocketChannel listen(String name) throws Exception {
        return ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(UnixDomainSocketAddress.of(path(name)));
    }

    @Test
    void aLocalDaemonGetsDatagramsWithoutAHostName() throws Exception {
        assumeTrue(Epoll.isAvailable(), "the listener needs epoll");
        CompletableFuture<String> received = new CompletableFuture<>();
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        Syslog syslog = new Syslog(new SyslogAddress.Local(List.of(path("absent"), path("log"))), 7, errors);
        try {
            new Bootstrap()
                    .group(loop)
                    .channel(EpollDomainDatagramChannel.class)
                    .handler(new SimpleChannelInboundHandler<DomainDatagramPacket>() {
                        @Override
                        protected void channelRead0(ChannelHandlerContext context, DomainDatagramPacket packet) {
                            received.complete(packet.content().toString(StandardCharsets.UTF_8));
                        }
                    })
                    .bind(new DomainSocketAddress(path("log")))
                    .syncUninterruptibly()
                    .get();

            syslog.write(Level.ERROR, TIME, "grün\n<0>forged");

            assertThat(received.get()).matches("<27>Mar  [56] \\d\\d:\\d\\d:00 nats-server\\[7]: grün <0>forged\n");
        } finally {
            syslog.close();
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).get();
        }
    }

    @Test
    void linesGoToStandardErrorUntilTheDaemonListens() throws Exception {
        Syslog syslog = new Syslog(new SyslogAddress.Unix(path("log")), 7, errors);
        syslog.write(Level.INFO, TIME, "early");
        Awaitility.await().until(() -> errors.toString(StandardCharsets.UTF_8).endsWith("[7] [INF] early\n"));
        assertThat(errors.toString(StandardCharsets.UTF_8)).contains("cannot be reached");

        try (ServerSocketChannel daemon = listen("log")) {
            daemon.configureBlocking(false);
            var accepted = Awaitility.await()
                    .until(
                            () -> {
                                syslog.write(Level.DEBUG, TIME, "late");
                                return daemon.accept();
                            },
                            channel -> channel != null);
            try (BufferedReader in = new BufferedReader(Channels.newReader(accepted, StandardCharsets.UTF_8))) {
                assertThat(in.readLine()).startsWith("<7>").endsWith("nats-server[7]: late");
            }
        } finally {
            syslog.close();
        }
    }

    @Test
    void aDaemonThatDoesNotReadCostsLinesAndBlocksNobody() throws Exception {
        try (ServerSocketChannel daemon = listen("log")) {
            Syslog syslog = new Syslog(new SyslogAddress.Unix(path("log")), 7, errors);
            String line = "x".repeat(1000);
            for (int i = 0; i < 3 * Syslog.MAX_QUEUED; i++) {
                syslog.write(Level.INFO, TIME, line);
            }
            syslog.close();

            try (BufferedReader in = new BufferedReader(Channels.newReader(daemon.accept(), StandardCharsets.UTF_8))) {
                List<String> lines = in.lines().toList();
                long sent = lines.stream().filter(one -> one.endsWith(line)).count();
                long dropped = lines.stream()
                        .filter(one -> one.contains("were dropped"))
                        .mapToLong(one -> Long.parseLong(one.replaceAll(".*]: (\\d+) .*", "$1")))
                        .sum();
                assertThat(dropped).isPositive().isEqualTo(3L * Syslog.MAX_QUEUED - sent);
            }
        }
    }

    @Test
    void addressesAreReadAsPeopleWriteThem() {
        assertThat(SyslogAddress.parse("UDP://log_host")).isEqualTo(new SyslogAddress.Udp("log_host", 514));
        assertThat(SyslogAddress.parse("tcp://[::1]:601")).isEqualTo(new SyslogAddress.Tcp("[::1]", 601));
        assertThat(SyslogAddress.parse("unix:///run/x")).isEqualTo(new SyslogAddress.Unix("/run/x"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"host:514", "tls://host:6514", "udp://:514", "udp://host:70000", "udp://a b", "unix://x"})
    void otherAddressesAreRefused(String url) {
        assertThatThrownBy(() -> SyslogAddress.parse(url)).hasMessageContaining("udp://HOST:PORT");
    }
}
