package org.pdtoolkit.ctl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.pdtoolkit.api.Doc;
import org.pdtoolkit.api.JsonSchema;
import org.pdtoolkit.api.Nullable;
import org.pdtoolkit.api.Unwrapped;
import org.pdtoolkit.ctl.client.Json;

/** Tests that a record's schema describes what is written for the record. */
class JsonSchemaTest {
    private enum State {
        NOT_SAFE
    }

    private record Part(@Doc("in MiB") long size) {}

    private record Row(State state, Long term, @Unwrapped @Nullable Part part) {}

    @Test
    void unwrappedFieldsAreWrittenInPlaceOrAbsentTogether() {
        assertEquals(
                "{\"state\":\"not_safe\",\"term\":1,\"size\":2}",
                Json.compact(new Row(State.NOT_SAFE, 1L, new Part(2))));
        assertEquals(
                "{\"state\":\"not_safe\",\"term\":null}",
                Json.compact(new Row(State.NOT_SAFE, null, null)));
    }

    @Test
    void theSchemaHasTheSameFields() {
        String expected =
                """
                {"type": "object",
                 "properties": {
                   "state": {"const": "not_safe"},
                   "term": {"type": ["integer", "null"]},
                   "size": {"type": "integer", "description": "in MiB"}},
                 "required": ["state", "term"],
                 "additionalProperties": false}
                """;

        assertEquals(Json.parse(expected), Json.tree(JsonSchema.of(Row.class)));
    }
}
