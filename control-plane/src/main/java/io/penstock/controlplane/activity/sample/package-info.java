/** Reads an account's streams and consumers from the broker within bounds, and judges their health. */
package io.penstock.controlplane.activity.sample;
