package org.pdtoolkit.ctl.cli;

import java.util.LinkedHashMap;
import java.util.Map;
import org.pdtoolkit.ctl.client.Request;
import org.pdtoolkit.ctl.render.View;

/** The output of {@code --dry-run}: the write request that would have been sent. */
record DryRunView(Request request) implements View {
    @Override
    public String raw() {
        String body = request.body() == null ? "" : " " + request.body();
        return "would "
                + request.what()
                + ": "
                + request.method()
                + " "
                + request.path()
                + body
                + "\n";
    }

    @Override
    public Object tree() {
        Map<String, Object> tree = new LinkedHashMap<>();
        tree.put("would", request.what());
        tree.put("method", request.method());
        tree.put("path", request.path());
        tree.put("body", request.body());
        return tree;
    }
}
