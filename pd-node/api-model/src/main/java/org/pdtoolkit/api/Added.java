package org.pdtoolkit.api;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a field that is always written, but that a supported release of pd-server or an older debug
 * bundle lacks. An absent field reads as 0, false or empty, or as {@code null} if its type has no
 * such value.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Added {}
