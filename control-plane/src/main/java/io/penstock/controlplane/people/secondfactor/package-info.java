/** A person's authenticator app and recovery codes. */
package io.penstock.controlplane.people.secondfactor;
