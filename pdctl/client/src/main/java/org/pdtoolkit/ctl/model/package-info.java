/**
 * What pdctl knows about a cluster. Each kind of object in PD's responses is parsed in one class:
 * stores in {@link org.pdtoolkit.ctl.model.StoreStatus}, members in {@link
 * org.pdtoolkit.ctl.model.Members}, regions in {@link org.pdtoolkit.ctl.model.RegionScan}, and
 * operators in {@link org.pdtoolkit.ctl.model.OperatorText}. The other classes draw conclusions
 * from them.
 */
package org.pdtoolkit.ctl.model;
