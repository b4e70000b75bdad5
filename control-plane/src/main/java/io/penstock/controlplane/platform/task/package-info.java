/** A queue in the database for work that is due at a later time. */
package io.penstock.controlplane.platform.task;
