package io.raftify.benchmarks.shop;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** Draws successes against offered load as SVG. Each build has a solid line for its mean, and a dashed one for its worst seconds. */
final class ArrivalPlot {

    private static final int LEFT = 80;
    private static final int RIGHT = 690;
    private static final int TOP = 60;
    private static final int BOTTOM = 360;
    private static final List<String> COLORS = List.of("#0072b2", "#d55e00");

    private static final String FRAME = """
            <svg xmlns="http://www.w3.org/2000/svg" width="720" height="420" viewBox="0 0 720 420" role="img" font-family="sans-serif" font-size="13">
            <title>Successful orders against offered orders</title>
            <rect width="720" height="420" fill="white"/>
            <text x="385" y="405" text-anchor="middle">Offered orders per second</text>
            <text transform="translate(22 210) rotate(-90)" text-anchor="middle">Successful orders per second</text>
            """;

    /** From zero to {@code steps} times {@code step}. */
    private record Axis(long step, int steps) {

        private static final int MAX_STEPS = 8;

        static Axis covering(double highest) {
            for (long power = 1; ; power *= 10) {
                for (long step : List.of(power, 2 * power, 5 * power)) {
                    int steps = Math.max(1, (int) Math.ceil(highest / step));
                    if (steps <= MAX_STEPS) {
                        return new Axis(step, steps);
                    }
                }
            }
        }

        double position(double value, int from, int to) {
            return from + (to - from) * value / step / steps;
        }
    }

    private final StringBuilder svg = new StringBuilder(FRAME);
    private final Axis offered;
    private final Axis successes;

    private ArrivalPlot(List<ArrivalCounts> all) {
        offered = Axis.covering(
                all.stream().mapToDouble(ArrivalCounts::offeredRate).max().orElseThrow());
        successes = Axis.covering(
                all.stream().mapToDouble(ArrivalCounts::successRate).max().orElseThrow());
    }

    /** @param builds one or two, by name */
    static String draw(Map<String, List<ArrivalCounts>> builds) {
        ArrivalPlot plot =
                new ArrivalPlot(builds.values().stream().flatMap(List::stream).toList());
        plot.grid();
        int number = 0;
        for (Map.Entry<String, List<ArrivalCounts>> build : builds.entrySet()) {
            plot.build(number++, build.getKey(), build.getValue());
        }
        return plot.svg + "</svg>\n";
    }

    private void grid() {
        for (int tick = 0; tick <= offered.steps(); tick++) {
            double rate = (double) tick * offered.step();
            text(offered.position(rate, LEFT, RIGHT), BOTTOM + 20, "middle", "%,.0f".formatted(rate));
        }
        for (int tick = 0; tick <= successes.steps(); tick++) {
            double rate = (double) tick * successes.step();
            double y = successes.position(rate, BOTTOM, TOP);
            svg.append("<path d='M%d %.1fH%d' stroke='#ddd'/>\n".formatted(LEFT, y, RIGHT));
            text(LEFT - 8, y + 4, "end", "%,.0f".formatted(rate));
        }
    }

    private void build(int number, String name, List<ArrivalCounts> loads) {
        String color = COLORS.get(number);
        String solid = "fill='none' stroke='%s' stroke-width='2'".formatted(color);
        String dashed = solid + " stroke-dasharray='6 4'";
        List<ArrivalCounts> ascending = loads.stream()
                .sorted(Comparator.comparingDouble(ArrivalCounts::offeredRate))
                .toList();
        line(ascending, ArrivalCounts::successRate, color, solid);
        line(ascending, ArrivalCounts::worstRate, color, dashed);

        int x = LEFT + number * (RIGHT - LEFT) / 2;
        legend(x, 18, solid, name + ", mean");
        legend(x, 38, dashed, name + ", worst " + ArrivalCounts.WINDOW_SECONDS + " s");
    }

    private void line(List<ArrivalCounts> loads, ToDoubleFunction<ArrivalCounts> rate, String color, String style) {
        List<String> points = new ArrayList<>();
        for (ArrivalCounts load : loads) {
            double x = offered.position(load.offeredRate(), LEFT, RIGHT);
            double y = successes.position(rate.applyAsDouble(load), BOTTOM, TOP);
            points.add("%.1f,%.1f".formatted(x, y));
            svg.append("<circle cx='%.1f' cy='%.1f' r='3' fill='%s'/>\n".formatted(x, y, color));
        }
        svg.append("<polyline points='%s' %s/>\n".formatted(String.join(" ", points), style));
    }

    private void legend(int x, int y, String style, String label) {
        svg.append("<path d='M%d %dh36' %s/>\n".formatted(x, y, style));
        text(x + 44, y + 4, "start", label);
    }

    private void text(double x, double y, String anchor, String content) {
        svg.append("<text x='%.1f' y='%.1f' text-anchor='%s'>%s</text>\n".formatted(x, y, anchor, content));
    }
}
