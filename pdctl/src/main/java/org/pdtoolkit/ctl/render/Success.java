package org.pdtoolkit.ctl.render;

import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Doc;
/** The fields that the results of all writes start with. */
@Doc(value = "Printed to standard output after a successful write. Additional " + "fields identify what was changed.", open = true)
public record Success(@Doc(oneOf = "success")  String status, @Doc("PD's message, if any")  @Nullable String message) {}
