package io.penstock.controlplane.platform.web;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks the few operations that need neither session nor token. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Public {
    /** True for a call from another server that signs its body: it has no Origin, and is counted like a read. */
    boolean webhook() default false;
}
