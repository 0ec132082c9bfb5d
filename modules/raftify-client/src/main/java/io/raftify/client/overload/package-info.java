/** What clients and the members that serve them share of the rule for overload. Not supported API. */
@NullMarked
package io.raftify.client.overload;

import org.jspecify.annotations.NullMarked;
