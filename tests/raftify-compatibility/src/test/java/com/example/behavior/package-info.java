/**
 * Small programs that notice the changes of previews 5 and 6. They use only the API of preview 4, and run on those releases and on this version.
 * They are outside {@code io.raftify}, so that the startup check treats them like any application.
 */
@NullMarked
package com.example.behavior;

import org.jspecify.annotations.NullMarked;
