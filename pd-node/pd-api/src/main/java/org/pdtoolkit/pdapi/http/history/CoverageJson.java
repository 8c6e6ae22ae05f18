package org.pdtoolkit.pdapi.http.history;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.pdtoolkit.cluster.history.Coverage;

/** Writes a {@link Coverage} as the fields "periods" and "gaps" of a response. */
public final class CoverageJson {
    private CoverageJson() {}

    public static void writeFields(JsonGenerator json, Coverage coverage) throws IOException {
        json.writeArrayFieldStart("periods");
        for (Coverage.Period period : coverage.periods()) {
            json.writeStartObject();
            json.writeNumberField("since", period.since());
            json.writeNumberField("until", period.until());
            json.writeEndObject();
        }
        json.writeEndArray();
        json.writeArrayFieldStart("gaps");
        for (Coverage.Gap gap : coverage.gaps()) {
            json.writeStartObject();
            json.writeNumberField("since", gap.since());
            json.writeNumberField("until", gap.until());
            json.writeStringField("stream", gap.stream().label());
            json.writeStringField("cause", gap.cause().label());
            json.writeNumberField("records", gap.records());
            json.writeEndObject();
        }
        json.writeEndArray();
    }
}
