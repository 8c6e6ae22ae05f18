/**
 * The {@code snapshot} command, which backs up a running cluster. Start at {@code SnapshotCommand}.
 */
package org.pdtoolkit.ctl.command.snapshot;
