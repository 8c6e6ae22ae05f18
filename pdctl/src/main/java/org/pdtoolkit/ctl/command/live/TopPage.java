package org.pdtoolkit.ctl.command.live;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import org.pdtoolkit.ctl.cli.OperatorText;
import org.pdtoolkit.ctl.cli.Settings;
import org.pdtoolkit.ctl.cli.Sizes;
import org.pdtoolkit.ctl.client.ClusterState;
import org.pdtoolkit.ctl.client.Members;
import org.pdtoolkit.ctl.render.ColorScale;
import org.pdtoolkit.ctl.render.Colors;
import org.pdtoolkit.ctl.render.SafeText;
import org.pdtoolkit.ctl.render.Screen;
import org.pdtoolkit.ctl.render.Sections;

/**
 * Renders one screen of {@code top}.
 *
 * @param tsoRate timestamps per second; negative if unknown
 * @param lastError the error of the last poll; empty if it succeeded
 */
record TopPage(Settings settings, ClusterState state, double tsoRate, String lastError) {
    private static final int NARROW_COLUMNS = 80;
    private static final int BAR_COLUMNS = 6;
    private static final int BAR_COLUMNS_MAX = 30;
    private static final double FULL_SHARE = 0.8;
    private static final double CRITICAL_SHARE = 0.95;

    String drawn(Screen screen, Colors paint, String time) {
        Sections page = new Sections(screen, paint);
        page.head(head(paint, time));
        if (!lastError.isEmpty()) {
            page.alarm("showing stale data: " + lastError);
        }
        page.section("MEMBER        STATE      ROLE     PRIO  ADDRESS", 2, members(paint));
        int bar = BAR_COLUMNS + Math.max(0, screen.width() - NARROW_COLUMNS) / 4;
        stores(page, paint, Math.min(BAR_COLUMNS_MAX, bar));
        List<String> hot = new ArrayList<>();
        for (ClusterState.Hot each : state.hot()) {
            hot.add(
                    SafeText.cell(paint.sanitize(each.region()), 14)
                            + SafeText.cell(each.store(), 11)
                            + SafeText.cell(each.kind(), 9)
                            + Sizes.text(each.rate())
                            + "/s");
        }
        page.section("HOT REGION    STORE      KIND     FLOW", 1, hot);
        List<String> operators = new ArrayList<>();
        state.operators()
                .forEach(text -> operators.add(paint.sanitize(OperatorText.of(text).brief())));
        page.section("OPERATORS " + operators.size(), 1, operators);
        return page.text();
    }

    private String head(Colors paint, String time) {
        String name = settings.context().name();
        String leader = state.members().leader();
        String rate = tsoRate < 0 ? "unknown" : String.format(Locale.ROOT, "%,.0f/s", tsoRate);
        return String.join(
                "  ",
                paint.sanitize(name.isEmpty() ? settings.endpoints().get(0).toString() : name),
                leader.isEmpty() ? "NO LEADER" : "leader " + paint.sanitize(leader),
                "TSO " + rate,
                String.format(Locale.ROOT, "%,d regions", state.regions()),
                time);
    }

    private List<String> members(Colors paint) {
        List<String> lines = new ArrayList<>();
        List<Members.Member> members = new ArrayList<>(state.members().members());
        members.sort(Comparator.comparing(Members.Member::name));
        for (Members.Member member : members) {
            boolean ill = state.unhealthy().contains(member.name());
            boolean leads = member.name().equals(state.members().leader());
            String health = SafeText.cell(ill ? "UNHEALTHY" : "healthy", 11);
            lines.add(
                    SafeText.cell(paint.sanitize(member.name()), 14)
                            + paint.as(ill ? Colors.Style.BAD : Colors.Style.GOOD, health)
                            + SafeText.cell(leads ? "leader" : "follower", 9)
                            + SafeText.cell(Long.toString(member.leaderPriority()), 6)
                            + paint.sanitize(String.join(",", member.clientUrls())));
        }
        return lines;
    }

    private void stores(Sections page, Colors paint, int bar) {
        long leaders = 1;
        long regions = 1;
        for (ClusterState.Store store : state.stores()) {
            leaders = Math.max(leaders, store.leaders());
            regions = Math.max(regions, store.regions());
        }
        ColorScale ramp = new ColorScale(paint);
        List<String> ill = new ArrayList<>();
        List<String> well = new ArrayList<>();
        for (ClusterState.Store store : state.stores()) {
            boolean up = store.state().equals("Up");
            double capacity = Sizes.bytes(store.capacity());
            double used = capacity <= 0 ? 0 : 1 - Sizes.bytes(store.available()) / capacity;
            (up ? well : ill)
                    .add(
                            SafeText.cell(store.id(), 6)
                                    + paint.as(
                                            up ? Colors.Style.GOOD : Colors.Style.BAD,
                                            SafeText.cell(paint.sanitize(store.state()), 13))
                                    + ramp.bar((double) store.leaders() / leaders, bar)
                                    + SafeText.cell(" " + store.leaders(), 8)
                                    + ramp.bar((double) store.regions() / regions, bar)
                                    + SafeText.cell(" " + store.regions(), 8)
                                    + ramp.bar(used, bar)
                                    + share(used, paint)
                                    + SafeText.cell(Sizes.text(store.writeRate()), 10)
                                    + Sizes.text(store.readRate()));
        }
        String title =
                SafeText.cell("STORE", 6)
                        + SafeText.cell("STATE", 13)
                        + SafeText.cell("LEADERS", bar + 8)
                        + SafeText.cell("REGIONS", bar + 8)
                        + SafeText.cell("DISK", bar + 6)
                        + SafeText.cell("WRITE/s", 10)
                        + "READ/s";
        // List stores that are not Up first, so that a small screen does not cut them off.
        ill.addAll(well);
        page.section(title, 3, ill);
    }

    /**
     * Formats a store's disk usage as a percentage. Highlights 80% and above, because PD then stops
     * moving regions to the store.
     */
    private static String share(double used, Colors paint) {
        String text = SafeText.cell(" " + Math.round(used * 100) + "%", 6);
        if (used < FULL_SHARE) {
            return text;
        }
        return paint.as(used < CRITICAL_SHARE ? Colors.Style.WARNING : Colors.Style.BAD, text);
    }
}
