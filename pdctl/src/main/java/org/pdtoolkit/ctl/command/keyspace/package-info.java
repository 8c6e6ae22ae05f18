/** Commands for keyspaces and the groups that serve or limit them. */
package org.pdtoolkit.ctl.command.keyspace;
