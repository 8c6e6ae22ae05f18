/**
 * {@code kv get}, which reads stored keys through the etcd API. Start with {@link
 * org.pdtoolkit.ctl.command.kv.KvCommand}.
 */
package org.pdtoolkit.ctl.command.kv;
