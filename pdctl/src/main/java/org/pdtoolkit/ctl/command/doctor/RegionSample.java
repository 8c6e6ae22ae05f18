package org.pdtoolkit.ctl.command.doctor;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.pdtoolkit.api.ApiJson;
import org.pdtoolkit.api.RegionApi;
import org.pdtoolkit.ctl.client.PdClient;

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
    static RegionSample read(PdClient client, String check) {
        return read(client, check, IDS_MAX);
    }

    static RegionSample read(PdClient client, String check, int idsMax) {
        RegionSample[] sample = new RegionSample[1];
        client.read(
                "check the regions",
                RegionApi.CHECK.at(check),
                body -> sample[0] = parse(body, idsMax));
        return sample[0];
    }

    private static RegionSample parse(InputStream body, int idsMax) throws IOException {
        List<Long> ids = new ArrayList<>();
        long count =
                RegionApi.stream(
                                body,
                                in ->
                                        ids.add(ApiJson.read(RegionApi.RegionInfo.class, in).id())
                                                && ids.size() < idsMax)
                        .count();
        return new RegionSample(count, ids);
    }
}
