package io.penstock.server.log;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;

/** A blocking connection to a syslog daemon. */
record SyslogSocket(WritableByteChannel channel) implements Closeable {
    private static final int CONNECT_MILLIS = 2000;

    static SyslogSocket open(SyslogAddress address) throws IOException {
        return new SyslogSocket(
                switch (address) {
                    case SyslogAddress.Udp udp -> udp(resolve(udp.host(), udp.port()));
                    case SyslogAddress.Tcp tcp -> tcp(resolve(tcp.host(), tcp.port()));
                    case SyslogAddress.Unix unix -> unix(unix.path());
                    case SyslogAddress.Local local -> local(local);
                });
    }

    private static InetSocketAddress resolve(String host, int port) throws UnknownHostException {
        InetSocketAddress address = new InetSocketAddress(host, port);
        if (address.isUnresolved()) {
            throw new UnknownHostException("unknown host " + host);
        }
        return address;
    }

    private static WritableByteChannel udp(InetSocketAddress address) throws IOException {
        DatagramChannel channel = DatagramChannel.open();
        try {
            return channel.connect(address);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static WritableByteChannel tcp(InetSocketAddress address) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.socket().connect(address, CONNECT_MILLIS);
            return channel;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private static WritableByteChannel unix(String path) throws IOException {
        try {
            return UnixDatagrams.connect(path);
        } catch (IOException _) {
            return SocketChannel.open(UnixDomainSocketAddress.of(path));
        }
    }

    private static WritableByteChannel local(SyslogAddress.Local local) throws IOException {
        IOException none = new IOException("no daemon listens at " + String.join(" or ", local.paths()));
        for (String path : local.paths()) {
            try {
                return unix(path);
            } catch (IOException e) {
                none.addSuppressed(e);
            }
        }
        throw none;
    }

    void send(byte[] message) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(message);
        while (rest.hasRemaining()) {
            channel.write(rest);
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
