package org.pdtoolkit.ctl.cli;

/** What a command does; failures are thrown as {@link org.pdtoolkit.ctl.client.CtlException}. */
public interface Action {
    void run(Invocation call);
}
