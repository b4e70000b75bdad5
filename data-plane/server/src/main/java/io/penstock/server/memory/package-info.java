/** How a node divides its memory among the parts that tenants can make grow. */
package io.penstock.server.memory;
