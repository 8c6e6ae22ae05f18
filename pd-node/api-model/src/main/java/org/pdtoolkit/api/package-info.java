/**
 * The HTTP API, declared once: a class for each subject, with a {@link org.pdtoolkit.api.Route} for
 * each endpoint and a record for each body that pdctl interprets. pd-node builds the records, pdctl
 * reads them, and the OpenAPI description is derived from them.
 *
 * <p>Start with {@link org.pdtoolkit.api.ApiJson}, which states how a record maps to JSON.
 */
package org.pdtoolkit.api;
