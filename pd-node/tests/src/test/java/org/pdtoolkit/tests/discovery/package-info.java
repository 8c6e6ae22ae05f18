/** Tests discovery of a cluster's initial members, against local registries and DNS stubs. */
package org.pdtoolkit.tests.discovery;
