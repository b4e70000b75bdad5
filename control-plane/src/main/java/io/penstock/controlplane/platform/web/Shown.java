package io.penstock.controlplane.platform.web;

import io.penstock.support.web.Tagged;

/** An object as it is shown. */
public interface Shown extends Tagged {
    String id();
}
