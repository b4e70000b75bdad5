package io.penstock.support.warmup;

import io.vertx.core.http.HttpServerOptions;

/** Makes {@link SelfRequests} for tests in other packages. */
public final class TestingSelfRequests {
    private TestingSelfRequests() {}

    public static SelfRequests to(HttpServerOptions listener) {
        SelfRequests self = new SelfRequests(null);
        self.use(listener);
        return self;
    }
}
