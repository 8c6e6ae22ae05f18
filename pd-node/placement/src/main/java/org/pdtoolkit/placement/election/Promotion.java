package org.pdtoolkit.placement.election;

/** Opens and closes the answering of clients: last in, first out. Thread: owner. */
public interface Promotion {
    void open(Term term);

    void close();
}
