/** The filter that authenticates, rate-limits and authorises every call. */
package io.penstock.controlplane.people.gate;
