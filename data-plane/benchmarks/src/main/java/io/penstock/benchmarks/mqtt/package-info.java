/** {@code bench mqtt}: MQTT clients and the loads that they put on a broker. */
package io.penstock.benchmarks.mqtt;
