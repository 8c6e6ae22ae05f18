/**
 * The scheduling settings that administrators can change, one enum constant per setting.
 *
 * <p>Start with {@link org.pdtoolkit.schedule.option.Setting}. May import the JDK only.
 */
package org.pdtoolkit.schedule.option;
