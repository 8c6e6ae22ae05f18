package org.pdtoolkit.pdapi.grpc.diagnostics;

import java.util.Locale;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoItem;
import org.pdtoolkit.wire.diagnosticspb.ServerInfoPair;

/** Builds a {@link ServerInfoItem}. TiDB shows each pair as a row. */
final class Item {
    private final ServerInfoItem.Builder item = ServerInfoItem.newBuilder();

    Item(String type, String name) {
        item.setTp(type).setName(name);
    }

    Item add(String key, Object value) {
        item.addPairs(ServerInfoPair.newBuilder().setKey(key).setValue(value.toString()));
        return this;
    }

    /** Adds a number with two decimals. PD's keys that end in "percent" are fractions of 1. */
    Item addDecimal(String key, double value) {
        return add(key, String.format(Locale.ROOT, "%.2f", value));
    }

    Item addRate(String name, double perSecond) {
        return addDecimal(name + "/s", perSecond);
    }

    ServerInfoItem build() {
        return item.build();
    }
}
