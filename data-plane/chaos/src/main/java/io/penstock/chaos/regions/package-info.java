/** Two regions under load, of which one is killed whole and returns. */
package io.penstock.chaos.regions;
