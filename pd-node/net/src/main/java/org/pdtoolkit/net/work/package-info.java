/**
 * The timer and the thread pools of the adapters, apart from the threads that renew leases and run
 * Raft. Start with {@link org.pdtoolkit.server.work.AdapterTimer}.
 */
package org.pdtoolkit.net.work;
