/** Keys, certificates and their verification for all listeners. A server without TLS loads none of these classes. */
package io.penstock.broker.tls;
