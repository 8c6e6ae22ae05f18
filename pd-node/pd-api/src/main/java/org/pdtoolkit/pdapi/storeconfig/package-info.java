/**
 * Fetches TiKV's configuration from a store's status server. Start with {@link
 * org.pdtoolkit.pdapi.storeconfig.StoreConfigSync}.
 */
package org.pdtoolkit.pdapi.storeconfig;
