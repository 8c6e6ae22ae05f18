/**
 * The timer and thread pools of the API adapters, kept separate from the threads that run Raft and
 * renew leases. Start with {@link org.pdtoolkit.net.work.AdapterTimer}.
 */
package org.pdtoolkit.net.work;
