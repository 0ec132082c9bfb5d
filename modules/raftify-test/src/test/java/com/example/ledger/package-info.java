/** A ledger with a journal. It is outside raftify's packages, so its proxies and its analysis are those of a real application. */
@NullMarked
package com.example.ledger;

import org.jspecify.annotations.NullMarked;
