/**
 * Sets up a person's first organisation, project, account and signing-key group. All ids are chosen first, each step
 * checks whether it is done, and progress is stored, so any process can resume it.
 */
package io.penstock.controlplane.people.bootstrap;
