package org.pdtoolkit.ctl.command.recover;

/**
 * A member that is installed as the systemd unit {@code pd-node@NAME}.
 *
 * @param host the host for ssh; if empty, the commands must be run on the member's host
 */
public record Unit(String name, String host) {}
