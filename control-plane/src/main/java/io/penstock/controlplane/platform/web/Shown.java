package io.penstock.controlplane.platform.web;

/** An object as it is shown. */
public interface Shown extends Tagged {
    String id();
}
