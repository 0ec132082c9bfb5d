package io.raftify.samplekotlin

import io.raftify.replication.JsonCalls
import java.time.Duration

/** Calls a command as the service does for a request without options. */
fun JsonCalls.command(name: String, arguments: String, key: String): String = call(false, name, arguments, key, false, null, Duration.ZERO, false)

/** Calls a query as the service does for a request without options. */
fun JsonCalls.query(name: String, arguments: String): String = call(true, name, arguments, "", false, null, Duration.ZERO, false)
