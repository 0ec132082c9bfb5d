package com.example.behavior;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a static method that takes {@link Applications} and returns a short observation. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Program {

    /** For each entry of docs/previews/preview-5-changes.md that the program is about, a phrase that no other entry has. */
    String[] notices() default {};

    String onPreview4();

    String onPreview5();

    /** The observation of preview 6 if the program does not work there. Empty if it is that of this version. */
    String brokenOnPreview6() default "";

    /** Why {@code raftify.compatibility=preview-4} does not bring back the observation of preview 4. Empty if it does. */
    String notRestored() default "";

    /** Why preview 5 is wrong, so that this version behaves differently by default. Empty if it behaves like preview 5. */
    String wrongOnPreview5() default "";

    /** The observation of this version where preview 5 is wrong. Empty if it is that of preview 4. */
    String corrected() default "";
}
