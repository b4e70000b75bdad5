package io.penstock.support.warmup;

import java.io.IOException;

/** A bean that runs code which the first requests would otherwise load. It changes no tenant's data. */
public interface WarmUpStep {
    void run() throws IOException;
}
