/** Commands for stores and their labels. */
package org.pdtoolkit.ctl.command.store;
