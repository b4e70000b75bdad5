package io.penstock.controlplane.platform.web;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks an operation about the caller, who needs no permission for it. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Self {
    /** Whether API tokens may call it; else only a person with a session. */
    boolean tokens() default false;

    /** Whether a session through an organisation's provider may call it. Such a call must concern no other organisation. */
    boolean sso() default false;

    /** Whether a session may call it before it has given its code. */
    boolean beforeSecondFactor() default false;
}
