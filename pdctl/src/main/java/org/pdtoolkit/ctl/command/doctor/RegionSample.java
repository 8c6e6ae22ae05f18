package org.pdtoolkit.ctl.command.doctor;

import static org.pdtoolkit.ctl.client.PdClient.API;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.ctl.client.PdClient;
import org.pdtoolkit.ctl.model.Fields;

/**
 * The start of a region list. The rest, which may be hundreds of megabytes, is not read.
 *
 * @param count the number of regions in the whole list
 * @param ids the ids of the first regions
 */
record RegionSample(long count, List<Long> ids) {
    static final int IDS_MAX = 5;

    /**
     * Reads an endpoint under {@link org.pdtoolkit.ctl.client.PdClient#API}. PD writes the count
     * before the regions.
     */
    static RegionSample read(PdClient client, String path) {
        return read(client, path, IDS_MAX);
    }

    static RegionSample read(PdClient client, String path, int idsMax) {
        RegionSample[] sample = new RegionSample[1];
        client.read("check the regions", API + path, body -> sample[0] = parse(body, idsMax));
        return sample[0];
    }

    private static RegionSample parse(InputStream body, int idsMax) throws IOException {
        long count = -1;
        List<Long> ids = new ArrayList<>();
        try (JsonParser parser = new JsonFactory().createParser(body)) {
            while (ids.size() < idsMax && parser.nextToken() != null) {
                if (parser.currentToken() == JsonToken.VALUE_NUMBER_INT) {
                    int depth = parser.getParsingContext().getNestingDepth();
                    if (depth == 1 && "count".equals(parser.currentName())) {
                        count = parser.getLongValue();
                    } else if (depth == 3 && "id".equals(parser.currentName())) {
                        ids.add(parser.getBigIntegerValue().longValue());
                    }
                }
            }
        }
        if (count < 0) {
            throw Fields.missing("count");
        }
        return new RegionSample(count, ids);
    }
}
