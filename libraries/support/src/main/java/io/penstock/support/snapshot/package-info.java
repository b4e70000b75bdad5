/** Orders streams for a backup and receives their archives. It needs no Quarkus, so {@code penstock-admin} uses it too. */
package io.penstock.support.snapshot;
