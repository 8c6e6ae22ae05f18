/** The JVM warm-up for region heartbeats, which {@code --warm-up=false} turns off. */
package org.pdtoolkit.cluster.warmup;
