package org.pdtoolkit.ctl.render;

import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.Nullable;

/** The fields that the results of all writes start with. */
@Doc(value = "Printed after a successful write. Other fields say what was changed.", open = true)
public record Success(
        @Doc(oneOf = "success") String status,
        @Doc("PD's message, if any") @Nullable String message,
        @Doc("of a write to the cluster or to a context: false if all was already as asked")
                @Nullable
                Boolean changed) {}
