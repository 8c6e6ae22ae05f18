/**
 * {@code migrate}: moves a cluster from pd-server to pd-node and back. Start with {@code
 * MigrateCommand}. The steps of a move are in the resource {@code migrate.bash}.
 */
package org.pdtoolkit.ctl.command.migrate;
