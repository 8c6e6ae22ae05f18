/**
 * Commands that monitor a cluster over time: {@code top}, {@code events}, {@code watch} and {@code
 * wait}.
 */
package org.pdtoolkit.ctl.command.live;
