/** The leaf link from the origin to the target: its configuration, the reload, and checks that it carries messages. */
package io.penstock.movein.link;
