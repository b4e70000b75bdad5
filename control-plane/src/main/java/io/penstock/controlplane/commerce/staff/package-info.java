/**
 * The routes of staff. A change is written to the staff's audit log before billing is asked, and stays {@code unknown}
 * if billing does not answer. The tenant's log gets only successful changes, without the note, name or address.
 */
package io.penstock.controlplane.commerce.staff;
