/** Mutation testing for all modules: runs tests against production code with an injected bug. */
package org.pdtoolkit.mutation;
