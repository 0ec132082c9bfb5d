/** The actuator endpoint, health details and meters of timers, effects and events. */
@NullMarked
package io.raftify.timer;

import org.jspecify.annotations.NullMarked;
