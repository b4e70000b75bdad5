/** The replicated state of an account's MQTT sessions, which its queue stream carries. */
package io.penstock.jetstream.state.mqtt;
