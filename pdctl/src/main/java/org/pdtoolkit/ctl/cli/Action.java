package org.pdtoolkit.ctl.cli;

/**
 * The implementation of a command. Failures are thrown as {@link
 * org.pdtoolkit.ctl.client.CtlException}.
 */
public interface Action {
    void run(Invocation call);
}
