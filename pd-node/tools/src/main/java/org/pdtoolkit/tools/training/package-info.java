/** A light gRPC load generator, which trains the JVM's AOT cache and drives benchmarks. */
package org.pdtoolkit.tools.training;
