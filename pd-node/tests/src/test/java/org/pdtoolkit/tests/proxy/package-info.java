/** Tests proxy mode with real processes: forwarding, member failures and rejected requests. */
package org.pdtoolkit.tests.proxy;
