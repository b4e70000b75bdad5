package io.penstock.controlplane.platform.tenancy;

/** The part of a list that a call asks for. {@code after} is the position of the last row seen, or null at the start. */
public record Window(String list, int size, String after) {}
