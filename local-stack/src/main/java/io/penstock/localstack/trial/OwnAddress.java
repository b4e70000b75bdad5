package io.penstock.localstack.trial;

import io.penstock.localstack.home.Published;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;

/** Sends this program's requests for the console's public address to the web port, since that address is outside. */
public final class OwnAddress extends ProxySelector {
    private static final Proxy WEB_PORT = new Proxy(
            Proxy.Type.HTTP, new InetSocketAddress(InetAddress.getLoopbackAddress(), Published.DEFAULT.web()));

    private final Published published;

    private OwnAddress(Published published) {
        this.published = published;
    }

    /** Applies to the HTTP clients that are made afterwards. */
    public static void install(Published published) {
        setDefault(new OwnAddress(published));
    }

    @Override
    public List<Proxy> select(URI uri) {
        boolean own = "http".equals(uri.getScheme()) && published.authority().equals(uri.getRawAuthority());
        return List.of(own ? WEB_PORT : Proxy.NO_PROXY);
    }

    @Override
    public void connectFailed(URI uri, SocketAddress proxy, IOException failure) {
        // The request's caller gets the failure.
    }
}
