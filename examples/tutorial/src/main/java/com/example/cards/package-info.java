/** The gift card service of the guide. Like the reader's project, it declares no nullness, and passes null for a command's context. */
@NullUnmarked
package com.example.cards;

import org.jspecify.annotations.NullUnmarked;
