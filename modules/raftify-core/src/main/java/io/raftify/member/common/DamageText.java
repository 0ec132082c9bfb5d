package io.raftify.member.common;

import java.util.regex.Pattern;

/** Shortens reports of damage that the member fixes itself. */
public final class DamageText {

    /** How the advice begins in the messages of the stores and snapshots. */
    private static final Pattern ADVICE = Pattern.compile(
            "(?s)(?<=\\.) (Keep a copy of|It is not used\\.|Put it back|If it is from a backup|Start this member|Fix the cause, then|Choose the member).*");

    private DamageText() {}

    public static String withoutAdvice(String damage) {
        return ADVICE.matcher(damage).replaceFirst("");
    }
}
