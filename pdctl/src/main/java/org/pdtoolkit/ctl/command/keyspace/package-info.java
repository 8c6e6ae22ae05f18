/** Commands for keyspaces, meta-service groups and the resource manager. */
package org.pdtoolkit.ctl.command.keyspace;
