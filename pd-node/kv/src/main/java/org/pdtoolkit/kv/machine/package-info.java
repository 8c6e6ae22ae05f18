/**
 * The replicated state machine. Applies commands and persists each one in a single batch.
 *
 * <p>Deterministic: a command's result and its effect on the store depend only on the preceding
 * commands. The package has no clock, thread, file or randomness of its own.
 *
 * <p>One apply thread calls the methods documented as such. Reads and watches may come from any
 * thread, see immutable states and take no lock (see {@code mvcc}). The lease table and the watch
 * hub each have a monitor with short critical sections.
 *
 * <p>Start with {@link org.pdtoolkit.kv.machine.KvMachine}. May import every package of {@code kv}
 * and the storage SPI.
 */
package org.pdtoolkit.kv.machine;
