/**
 * Assembles the components of the placement layer and implements the interfaces of {@link
 * org.pdtoolkit.placement}.
 *
 * <p>May import everything in placement. Start with {@link
 * org.pdtoolkit.placement.driver.PlacementDriver}.
 */
package org.pdtoolkit.placement.driver;
