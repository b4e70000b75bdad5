/** What is to be moved, how far it has come and what stands in the way. Pure: it works on answers of the two servers. */
package io.penstock.movein.plan;
