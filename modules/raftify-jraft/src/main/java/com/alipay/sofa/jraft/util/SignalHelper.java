package com.alipay.sofa.jraft.util;

import java.util.List;

/**
 * Replaces the engine's class, which takes over {@code SIGUSR2} even without handlers. HotSpot needs that signal to sample threads for
 * Flight Recorder.
 */
public final class SignalHelper {

    private SignalHelper() {}

    public static boolean supportSignal() {
        return false;
    }

    /** The engine calls this only if signals are supported. */
    public static boolean addSignal(String signalName, List<JRaftSignalHandler> handlers) {
        return false;
    }
}
