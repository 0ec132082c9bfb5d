package io.raftify.replication.bytecode;

import io.raftify.asm.tree.LdcInsnNode;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Finds the tasks that a bean schedules or cancels by a constant name. */
final class TaskNames {

    private static final Pattern USE =
            Pattern.compile("io/raftify/annotation/CommandContext (schedule|scheduleAt|cancel)\\(");

    private TaskNames() {}

    /** Returns the place of one use for each name. */
    static Map<String, String> in(Program program) {
        Map<String, String> places = new TreeMap<>();
        for (Code code : program.codes()) {
            code.calls().forEach(call -> {
                if (call.is(USE)) {
                    program.sources(call.passed().get(0)).forEach(source -> {
                        if (source.instruction() instanceof LdcInsnNode constant
                                && constant.cst instanceof String task) {
                            places.putIfAbsent(task, call.place());
                        }
                    });
                }
            });
        }
        return places;
    }
}
