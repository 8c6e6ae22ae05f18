/**
 * The archive of {@code debug bundle}, and the responses that {@code --bundle} takes from it. Start
 * at {@link org.pdtoolkit.ctl.bundle.Manifest}, which describes the format.
 */
package org.pdtoolkit.ctl.bundle;
