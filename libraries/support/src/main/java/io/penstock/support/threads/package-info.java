/** Settings of the JVM's threads that all services share. */
package io.penstock.support.threads;
