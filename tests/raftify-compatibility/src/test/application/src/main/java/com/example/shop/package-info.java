/** An application that knows raftify only from a repository. */
@NullMarked
package com.example.shop;

import org.jspecify.annotations.NullMarked;
