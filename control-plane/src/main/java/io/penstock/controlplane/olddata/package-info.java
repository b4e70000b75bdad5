/**
 * Converts what earlier releases stored, where a migration cannot. Each class handles a due task, so no other package uses
 * this one.
 */
package io.penstock.controlplane.olddata;
