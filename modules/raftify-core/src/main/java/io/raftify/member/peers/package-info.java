/** What a member knows about the other members: addresses, reports, disk identities, clocks and lag. */
@NullMarked
package io.raftify.member.peers;

import org.jspecify.annotations.NullMarked;
