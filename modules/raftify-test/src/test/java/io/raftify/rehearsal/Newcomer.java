package io.raftify.rehearsal;

import org.jspecify.annotations.NullMarked;
import org.springframework.stereotype.Component;

/** A bean that the previous build lacks. */
@NullMarked
@Component
class Newcomer {}
