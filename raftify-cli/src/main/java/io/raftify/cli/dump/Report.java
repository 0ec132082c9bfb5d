package io.raftify.cli.dump;

import java.io.StringWriter;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The output of a dump: its lines, and the messages for the operator. */
public final class Report {

    private static final int MAX_LOGGED_GAPS = 20;

    private final JsonLines out;
    private final Consumer<String> messages;
    private final Selection selection;
    private final List<String> warnings = new ArrayList<>();
    private long gaps;
    private long doubtful;

    public Report(Writer out, Consumer<String> messages, Selection selection) {
        this.out = new JsonLines(out);
        this.messages = messages;
        this.selection = selection;
    }

    public boolean hasGaps() {
        return gaps > 0;
    }

    Selection selection() {
        return selection;
    }

    void print(Line line) {
        out.line(line.members());
    }

    void print(Line line, boolean certain) {
        if (certain) {
            print(line);
            return;
        }
        doubtful++;
        if (selection.doubtful()) {
            print(line.asDoubtful());
        }
    }

    /** @param place a line of the type {@code gap} */
    void gap(Line place, String cause) {
        place.with("cause", cause);
        if (++gaps <= MAX_LOGGED_GAPS) {
            StringWriter text = new StringWriter();
            JsonLines line = new JsonLines(text);
            line.line(place.members());
            line.flush();
            messages.accept(text.toString().strip());
        }
        print(place);
    }

    void warn(String warning) {
        warnings.add(warning);
        messages.accept(warning);
    }

    void end(long index) {
        print(new Line("end")
                .with("index", index)
                .with("gaps", gaps)
                .with("doubtful", doubtful)
                .with("warnings", warnings));
        out.flush();
        if (gaps == 0) {
            messages.accept("Dumped the state at log index " + index + ".");
            return;
        }
        messages.accept("The dump of log index " + index + " is incomplete: it has " + gaps
                + (gaps == 1 ? " gap" : " gaps") + ". Dump another member or a backup for the missing rows.");
        if (doubtful > 0 && !selection.doubtful()) {
            messages.accept("Add --doubtful to print " + doubtful + " more lines, which may be outdated or wrong.");
        }
    }
}
