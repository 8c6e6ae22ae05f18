package org.pdtoolkit.tests.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pdtoolkit.pdapi.access.OpenApi;
import org.pdtoolkit.tests.process.Pdctl;

/** Checks that pdctl's schemas of pd-node's own responses have the fields of the server's API. */
class OutputSchemaTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final JsonNode API = JSON.valueToTree(OpenApi.document());

    @ParameterizedTest
    @CsvSource({
        "member history, members/elections",
        "audit show, audit",
        "explain, explain/store/{id}",
        "explain, explain/region/{id}",
        "gc-state hold, gc/hold"
    })
    void aDefinitionHasTheFieldsOfItsRoute(String definition, String route) throws IOException {
        Pdctl.assumePackaged();
        JsonNode schemas = JSON.readTree(Pdctl.inProcess(Map.of(), "schema").out());
        JsonNode responses = API.path("paths").path("/pd/api/v1/" + route).at("/get/responses");

        Map<String, String> served = fields(responses.findPath("schema"));

        assertFalse(served.isEmpty(), responses::toString);
        assertEquals(served, fields(schemas.path("$defs").path(definition)));
    }

    /** Returns the type of each field of an object, or of the objects in an array. */
    private static Map<String, String> fields(JsonNode schema) {
        if (schema.has("items")) {
            return fields(schema.get("items"));
        }
        if (schema.has("$ref")) {
            return fields(API.at(schema.get("$ref").asText().substring(1)));
        }
        Map<String, String> fields = new TreeMap<>();
        for (Map.Entry<String, JsonNode> field : schema.path("properties").properties()) {
            // The API allows null for every array.
            JsonNode type = field.getValue().path("type");
            fields.put(field.getKey(), (type.isArray() ? type.get(0) : type).asText());
        }
        return fields;
    }
}
