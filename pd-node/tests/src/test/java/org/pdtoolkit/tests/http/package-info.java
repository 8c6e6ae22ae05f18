/** PD's HTTP pages, asked as PD was. */
package org.pdtoolkit.tests.http;
