/** TLS of a service: whom its outgoing connections trust, and renewal of its listener's certificate. */
package io.penstock.support.tls;
