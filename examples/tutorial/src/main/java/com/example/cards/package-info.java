/** The gift card service of docs/tutorial.md. */
@NullMarked
package com.example.cards;

import org.jspecify.annotations.NullMarked;
